import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { applicationNames, readApplication } from '../../validation/fidelity/twin/application.ts';
import { parseLog } from '../../validation/fidelity/twin/clients.ts';
import { twinOptions } from '../../validation/fidelity/twin/options.ts';
import { readRecord } from '../../validation/fidelity/twin/records.ts';
import { TWIN_HEADING, twinSection, withTwin } from '../../validation/fidelity/twin/section.ts';

test.each(applicationNames())('%s has writes, and a statement for its missing index', (name) => {
  const { scripts, index } = readApplication(name);
  for (const { text, writes } of scripts) {
    expect(/^(INSERT|UPDATE|DELETE)\b/m.test(text), text).toBe(writes);
  }
  expect(scripts.some(({ text }) => text.includes(index.statementContains))).toBe(true);
});

test('the section is added once, and replaced from then on', () => {
  const first = withTwin('# Fidelity\n\n## Next\n', `${TWIN_HEADING}\nold\n`, '## Next\n');
  expect(first).toBe(`# Fidelity\n\n${TWIN_HEADING}\nold\n\n## Next\n`);
  expect(withTwin(first, `${TWIN_HEADING}\nnew\n`, '## Next\n')).toBe(first.replace('old', 'new'));
});

test.each([
  [['--application', 'none'], 'unknown application none'],
  [['--seconds', '0'], 'a number from 1'],
  [['--seconds', 'long'], 'a number from 1'],
  [['--rounds', '0'], 'whole number'],
  [['--rounds', '1.5'], 'whole number'],
  [['--steps', 'truth'], 'the base step is needed'],
  [['--from', 'no-such-folder'], 'create it with --keep'],
])('%j is rejected', (words, message) => {
  expect(twinOptions(words)).toContain(message);
});

test('there are three rounds unless --rounds is given', () => {
  expect(twinOptions([])).toMatchObject({ rounds: 3 });
  expect(twinOptions(['--rounds', '5'])).toMatchObject({ rounds: 5 });
});

test("pgbench's log gives latencies and skipped transactions, without an unfinished line", () => {
  expect(parseLog('3 7 1500 2 100 250000 12\n4 7 skipped 0 101 0 90000\n5 7 12')).toEqual([
    { ms: 1.5, script: 2, endedAt: 100_250 },
    { ms: null, script: 0, endedAt: 101_000 },
  ]);
  expect(() => parseLog('3 7 failed 2 100 250000 12\n')).toThrow('a transaction failed');
});

test.each(applicationNames())('the stored result of %s renders', (name) => {
  const file = new URL(`../../validation/fidelity/twin/results/${name}.json`, import.meta.url);
  const section = twinSection([[readApplication(name), readRecord(fileURLToPath(file))]]);
  expect(section).toContain('of 8 questions');
  expect(section).not.toMatch(/NaN|undefined|Infinity/);
});
