import { expect, test } from 'vitest';
import type { OperationHistory } from '../../src/measure/history/history.ts';
import { renderHistory } from '../../src/report/history.ts';
import { history } from '../measure/history/lists.ts';

const operations = history('p1 5-9 ax3ry12', 'p2 6-7 fail rx', 'p3 8-8 info ay3');
const recorded = {
  operations: [...operations, { ...operations[0]!, process: 4, invokedAt: 9, endedAt: NaN }],
  nameOf: (row: number) => `t/${String.fromCharCode(row)}`,
} as unknown as OperationHistory;

/** Read without a complaint by elle.list-append (elle 0.2). */
test('Jepsen-style EDN: one operation per line, in time order', () => {
  expect(renderHistory(recorded, 'edn')).toBe(
    `\
{:index 0, :time 5, :type :invoke, :process 1, :f :txn, :value [[:append "t/x" 3] [:r "t/y" nil]]}
{:index 1, :time 6, :type :invoke, :process 2, :f :txn, :value [[:r "t/x" nil]]}
{:index 2, :time 7, :type :fail, :process 2, :f :txn, :value [[:r "t/x" nil]]}
{:index 3, :time 8, :type :invoke, :process 3, :f :txn, :value [[:append "t/y" 3]]}
{:index 4, :time 8, :type :info, :process 3, :f :txn, :value [[:append "t/y" 3]]}
{:index 5, :time 9, :type :ok, :process 1, :f :txn, :value [[:append "t/x" 3] [:r "t/y" [1 2]]]}
{:index 6, :time 9, :type :invoke, :process 4, :f :txn, :value [[:append "t/x" 3] [:r "t/y" nil]]}
`,
  );
});

test('JSON: the same operations as an array', () => {
  const events = JSON.parse(renderHistory(recorded, 'json'));
  expect(events).toHaveLength(7);
  expect(events[5]).toEqual({
    index: 5,
    time: 9,
    type: 'ok',
    process: 1,
    f: 'txn',
    value: [
      ['append', 't/x', 3],
      ['r', 't/y', [1, 2]],
    ],
  });
});
