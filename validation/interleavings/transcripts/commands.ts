/** The commands that compare and show transcripts, of sessions or of histories. */
import { readTranscripts, writeTranscripts } from '../stored.ts';
import { findFirstDifference, writeBothAnswers } from './compare.ts';
import type { Staging } from './scenario.ts';
import type { Script, Transcript } from './transcript.ts';

/** A kind of script: how it is drawn, recorded and simulated. */
export interface Oracle {
  draw(seed: number): Script;
  record(scripts: readonly Script[]): Promise<Transcript[]>;
  stage(script: Script): Staging;
}

interface Files {
  readonly from: string;
  readonly save?: string;
}

export async function compareSeeds(
  { draw, record, stage }: Oracle,
  seeds: readonly number[] | undefined,
  { from, save }: Files,
): Promise<void> {
  const transcripts = seeds ? await record(seeds.map(draw)) : readTranscripts(from);
  if (save !== undefined) writeTranscripts(save, transcripts);
  const table: Record<string, { drawn: number; agree: number }> = {};
  for (const real of transcripts) {
    const difference = await findFirstDifference(real, stage(real));
    if (difference !== null) console.log(difference);
    for (const group of ['all', real.name.split('-')[0]!]) {
      table[group] ??= { drawn: 0, agree: 0 };
      table[group].drawn++;
      if (difference === null) table[group].agree++;
    }
  }
  console.table(table);
}

export async function showSeed(
  { draw, record, stage }: Oracle,
  seed: number,
  { from }: Files,
): Promise<void> {
  const script = draw(seed);
  const stored = readTranscripts(from).find(({ name }) => name === script.name);
  const real = stored ?? (await record([script]))[0];
  if (real) console.log(`# ${real.name}\n${await writeBothAnswers(real, stage(real))}`);
}
