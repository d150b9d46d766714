/** Every bottleneck of the model has a row in the planted-cause test. */
import { expect, test } from 'vitest';
import { BOTTLENECK_ROWS } from '../../scripts/diagnoses/bottleneck-rows.ts';
import { FAILURE_ROWS } from '../../scripts/diagnoses/failure-rows.ts';
import { RESOURCE_KINDS } from '../../src/measure/utilization/resources.ts';
import { LIMIT_STEPS, STEP_OF_EVENT } from '../../src/measure/waits/steps.ts';
import { WAIT_EVENTS } from '../../src/postgres/waits.ts';

const hasRow = (kind: string | undefined) => BOTTLENECK_ROWS.some(({ step }) => step === kind);

/** Waits that cannot be a limit, or that are planted through the limit behind them. */
const PLANTED_AS: Record<string, string> = {
  read: 'memory',
  write: 'throughput',
  // Only a client's own VACUUM has this wait, for which it has asked.
  'vacuum-delay': 'sleep',
};

/** The limit that each kind of resource becomes when it is saturated. */
const STEP_OF_RESOURCE: Record<string, string> = {
  cpu: 'cpu',
  disk: 'iops',
  network: 'bandwidth',
  replay: 'replay',
  'storage-node': 'storage',
  cache: 'cache',
  'pooler-cpu': 'pooler-cpu',
  'row-locks': 'row-lock',
  locks: 'table-lock',
  'wal-flush': 'flush',
  pool: 'pool',
  sessions: 'sessions',
};

test('every limit that a wait can lead to has a row', () => {
  expect(LIMIT_STEPS.filter((kind) => !hasRow(kind))).toEqual([]);
});

test('every wait event has a row', () => {
  const kindOf = (event: string) => PLANTED_AS[STEP_OF_EVENT[event]] ?? STEP_OF_EVENT[event];
  expect(WAIT_EVENTS.filter((event) => !hasRow(kindOf(event)))).toEqual([]);
});

test('every kind of resource has a row', () => {
  // max_connections rejects clients instead of delaying them.
  expect(RESOURCE_KINDS.filter((kind) => !hasRow(STEP_OF_RESOURCE[kind]))).toEqual(['connections']);
  expect(FAILURE_ROWS.map(({ cause }) => cause)).toContain('connection limit');
});
