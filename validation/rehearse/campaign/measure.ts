/** Runs the rows of a set on real clusters, several at a time. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { today } from '../../../scripts/shared/measuring.ts';
import { Installation } from '../installation.ts';
import { planOf } from '../plan/plan.ts';
import { LabFailure, runForReal } from '../real-run.ts';
import { Refusal } from '../refusal.ts';
import { rehearsalOf, runOf } from '../rehearsal.ts';
import {
  agreementsOf,
  aimsOf,
  isMismatch,
  type Row,
  readRows,
  type SetName,
  saveRow,
} from './rows.ts';

/** A setup takes much CPU, so the first clusters start one after another. */
const STAGGER_MS = 8000;

interface MeasureOptions {
  readonly jobs: number;
  readonly repeat?: boolean;
  readonly patroni?: string;
  readonly logs?: string;
}

export async function measureRows(set: SetName, options: MeasureOptions): Promise<void> {
  const installations = [new Installation(), new Installation(options.patroni)] as const;
  installations[0].requireNamespaces();
  const taken = new Set<string>();
  const isDue = (row: Row) =>
    !taken.has(row.id) &&
    (options.repeat
      ? row.real.length === 1 && agreementsOf(row).some(isMismatch)
      : row.real.length === 0);
  const work = async (index: number) => {
    await sleep(index * STAGGER_MS);
    for (let row = readRows(set).find(isDue); row; row = readRows(set).find(isDue)) {
      taken.add(row.id);
      try {
        await measureRow(row, installations, options.logs);
        saveRow(set, { ...row, measuredOn: row.measuredOn ?? today() });
        console.log(
          `${row.id}: ${agreementsOf(row).slice(-1).some(isMismatch) ? 'differs' : 'agrees'}`,
        );
      } catch (error) {
        if (!(error instanceof LabFailure || error instanceof Refusal)) throw error;
        console.error(`${row.id}: ${error.message}`);
        process.exitCode = 3;
      }
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, (_, index) => work(index)));
}

async function measureRow(
  row: Row,
  choices: readonly Installation[],
  logs?: string,
): Promise<void> {
  const run = runOf(row.scenario);
  const needed = row.programs.join(', ');
  const installed = choices.find((each) => rehearsalOf(run, each).programs.join(', ') === needed);
  if (installed === undefined) throw new Refusal(`Its prediction was made for ${needed}.`);
  const folder = logs && join(logs, `${row.id}.${row.real.length + 1}`);
  row.real.push(await runForReal(planOf(run.scenario, installed, aimsOf(row)), folder));
}
