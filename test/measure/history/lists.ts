import type { HistoryStep, Operation } from '../../../src/measure/history/history.ts';

/**
 * Parses an operation in shorthand: `ax1` appends 1 to x, `ry12` reads [1, 2] from y, and `ry`
 * reads nothing. Optional prefixes give the outcome (`fail`, `info`), the process (`p2`) and the
 * start and end times (`3-5`).
 */
export function operation(text: string, number: number): Operation {
  const words = text.split(' ');
  const steps = [...words.pop()!.matchAll(/([ar])([a-z])(\d*)/g)].map(stepOf);
  const process = words.find((word) => /^p\d+$/.test(word));
  const times = words.find((word) => word.includes('-'))?.split('-') ?? [0, 0];
  const outcome = (words.find((word) => word === 'fail' || word === 'info') ?? 'ok') as 'ok';
  return {
    process: process === undefined ? number : Number(process.slice(1)),
    session: number,
    server: 0,
    transaction: 0,
    invokedAt: Number(times[0]),
    endedAt: Number(times[1]),
    outcome,
    steps,
  };
}

function stepOf([, kind, row, digits]: RegExpMatchArray): HistoryStep {
  const name = row!.charCodeAt(0);
  const values = [...digits!].map(Number);
  if (kind === 'a') return { kind: 'append', row: name, value: values[0]! };
  return { kind: 'read', row: name, newest: values.at(-1) ?? 0, length: values.length, values };
}

export const history = (...texts: readonly string[]): Operation[] => texts.map(operation);
