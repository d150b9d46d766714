/** Text of an absurd size is refused at its place. A stall would end in the runner's timeout. */
import { expect, test } from 'vitest';
import { formatProblem, loadScenario } from '../../src/run/index.ts';
import { lexStatement } from '../../src/sql/compile/lex.ts';

const SELECT = '\nSELECT abalance FROM pgbench_accounts WHERE aid = 1;';

function problemsOf(keys: object): string[] {
  const file = { servers: { pg1: {} }, workload: { clients: { app: { run: 'select-only' } } } };
  const loaded = loadScenario(JSON.stringify({ ...file, ...keys }, null, 1));
  return loaded.ok ? [] : loaded.problems.map(formatProblem);
}

const says = (text: string) => ({ conclusion: { says: text, expect: 'errors == 0' } });
const figure = (terms: number) => ({
  figures: [{ label: 'sum', metric: Array(terms).fill('errors').join('+') }],
});
const script = (text: string) => ({
  workload: { transactions: { t: `\\set x random(1, 9)\n${text}` }, clients: { a: { run: 't' } } },
});
const chain = (operator: string, count: number) =>
  script(`\\set y :x${` ${operator} :x`.repeat(count)}${SELECT}`);
const sets = (count: number) => script(`${'\\set y 1\n'.repeat(count - 2)}${SELECT}`);

test.each([
  ['an unclosed brace', says(`It has {${' '.repeat(6000)}errors.`), 'brace without its partner'],
  ['a long conclusion', says('{base.errors} '.repeat(800)), '10,000 characters'],
  ['a long figure', figure(100_000), '1,000 characters'],
  ['a long check', { slo: [`${'1+'.repeat(600)}1 > errors`] }, '1,000 characters'],
  ['a long formula', { postgresql: { work_mem: '{'.repeat(501) } }, '500 characters'],
  ['a long sum', chain('+', 1001), '1,000 operators'],
  ['a long conjunction', chain('and', 1001), '1,000 operators'],
  ['a long list', script(`\\set y least(${':x, '.repeat(16)}1)${SELECT}`), '1 to 16 arguments'],
  ['a long script', sets(10_001), '10,000 commands'],
  ['unclosed comments', script(`SELECT ${'/* '.repeat(200_000)}`), 'unterminated comment'],
  ['spaces after a value', { postgresql: `fsync = on${' '.repeat(500_000)}x` }, 'unexpected text'],
])('%s is refused', (_, keys, why) => {
  const problems = problemsOf(keys);
  expect(problems).toEqual([expect.stringMatching(/^scenario.yaml:\d+:\d+: /)]);
  expect(problems[0]).toContain(why);
});

test('text within the limits is accepted', () => {
  const within = [says('It has { base.errors }.'), figure(143), chain('+', 1000), sets(10_000)];
  expect(within.flatMap(problemsOf)).toEqual([]);
});

test('an unclosed brace is reported at its own column', () => {
  const columnOf = (text: string) => Number(problemsOf(says(text))[0]?.split(':')[2]);
  expect(columnOf('{base.errors} and {') - columnOf('{ and')).toBe('{base.errors} and '.length);
});

test('a comment without an end is refused in SQL for the planner too', () => {
  expect(() => lexStatement(`SELECT ${'/* '.repeat(200_000)}`, 0)).toThrow();
});
