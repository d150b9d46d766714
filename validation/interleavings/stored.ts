/** Recordings on disk: one line of JSON each, with an array for each step. */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Recording, StepResult } from './interleaving.ts';
import type { Transcript } from './transcripts/transcript.ts';

export const RECORDINGS: string = fileURLToPath(new URL('recordings.jsonl', import.meta.url));
export const TRANSCRIPTS: string = fileURLToPath(
  new URL('transcripts/recordings.jsonl', import.meta.url),
);
export const HISTORIES: string = fileURLToPath(
  new URL('histories/recordings.jsonl', import.meta.url),
);
const DIFFERENCES = new URL('known-differences.json', import.meta.url);

/** `reply` is an SQLSTATE or a row count. A step that was not run has only two elements. */
type StoredStep = [session: string, sql: string, endedAt?: number, reply?: string | number];
type StoredRecording = Omit<Recording, 'steps' | 'results'> & { steps: StoredStep[] };
/** `endedAt` is left out for a statement that did not wait. */
type StoredAnswer = [session: string, sql: string, answer: string, endedAt?: number];

export function readRecordings(file: string = RECORDINGS): Recording[] {
  return readLines(file).map(parseRecording);
}

export function writeRecordings(file: string, recordings: readonly Recording[]): void {
  writeFileSync(file, recordings.map(formatRecording).join(''));
}

export function readTranscripts(file: string = TRANSCRIPTS): Transcript[] {
  return readLines(file).map(parseTranscript);
}

export function writeTranscripts(file: string, transcripts: readonly Transcript[]): void {
  writeFileSync(file, transcripts.map(formatTranscript).join(''));
}

/** Returns the first aspect that may differ, by the name of a committed recording. */
export function readKnownDifferences(): Record<string, string> {
  return JSON.parse(readFileSync(DIFFERENCES, 'utf8'));
}

export function writeKnownDifferences(known: Record<string, string>): void {
  writeFileSync(DIFFERENCES, `${JSON.stringify(known, null, 2)}\n`);
}

function readLines(file: string): string[] {
  return readFileSync(file, 'utf8').trim().split('\n');
}

function parseTranscript(line: string): Transcript {
  const { name, steps }: { name: string; steps: StoredAnswer[] } = JSON.parse(line);
  return {
    name,
    steps: steps.map(([session, sql]) => ({ session, sql })),
    results: steps.map(([, , answer, endedAt], index) => ({ answer, endedAt: endedAt ?? index })),
  };
}

function formatTranscript({ name, steps, results }: Transcript): string {
  const stored = steps.map(({ session, sql }, index): StoredAnswer => {
    const { answer, endedAt } = results[index]!;
    return endedAt === index ? [session, sql, answer] : [session, sql, answer, endedAt];
  });
  return `${JSON.stringify({ name, steps: stored })}\n`;
}

function parseRecording(line: string): Recording {
  const stored: StoredRecording = JSON.parse(line);
  const steps = stored.steps.map(([session, sql]) => ({ session, sql }));
  return { ...stored, steps, results: stored.steps.map(parseResult) };
}

function parseResult([, , endedAt, reply]: StoredStep): StepResult | null {
  if (endedAt === undefined) return null;
  if (typeof reply === 'string') return { endedAt, error: reply, rows: null };
  return { endedAt, error: null, rows: reply ?? null };
}

function formatRecording({ results, ...recording }: Recording): string {
  const steps = recording.steps.map(({ session, sql }, index) => {
    const result = results[index];
    const fields = [session, sql, result?.endedAt, result?.error ?? result?.rows ?? undefined];
    return fields.filter((field) => field !== undefined);
  });
  return `${JSON.stringify({ ...recording, steps })}\n`;
}
