/** The random choices that all drawn interleavings share. */
import type { Random } from '../../src/kernel/random.ts';
import type { Step } from './interleaving.ts';

export const STANDBY_LEVELS: readonly string[] = ['READ COMMITTED', 'REPEATABLE READ'];
export const LEVELS: readonly string[] = [...STANDBY_LEVELS, 'SERIALIZABLE'];
export const ROW_LOCKS: readonly string[] = [
  'UPDATE',
  'UPDATE',
  'NO KEY UPDATE',
  'SHARE',
  'KEY SHARE',
];
export const WAIT_POLICIES: readonly string[] = ['', '', '', '', ' NOWAIT', ' SKIP LOCKED'];
export const TABLE_LOCKS: readonly string[] = [
  'SHARE',
  'SHARE ROW EXCLUSIVE',
  'EXCLUSIVE',
  'ACCESS EXCLUSIVE',
];

export function pickChoice<const Choice>(random: Random, choices: readonly Choice[]): Choice {
  return choices[random.integer(0, choices.length - 1)]!;
}

/** Merges the statements of each session in a random order, and empties `scripts`. */
export function mergeScripts(random: Random, scripts: Map<string, string[]>): Step[] {
  const steps: Step[] = [];
  while (scripts.size > 0) {
    const [session, script] = pickChoice(random, [...scripts]);
    steps.push({ session, sql: script.shift()! });
    if (script.length === 0) scripts.delete(session);
  }
  return steps;
}
