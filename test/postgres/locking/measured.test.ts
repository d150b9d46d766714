import { describe, expect, test } from 'vitest';
import { MEASURED } from './measured.ts';
import { playScript } from './script.ts';

/** The order of answers at the same instant is unspecified. */
function inOrder(answers: readonly string[]): string[] {
  const at = (answer: string) => Number(answer.split(' ')[0]);
  return [...answers].sort((a, b) => at(a) - at(b) || (a < b ? -1 : 1));
}

describe('grant order and times match PostgreSQL 15', () => {
  test.each(MEASURED)('$name', ({ script, answers }) => {
    expect(inOrder(playScript(script))).toEqual(inOrder(answers));
  });
});
