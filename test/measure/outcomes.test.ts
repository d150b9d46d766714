/** An error makes a request unserved, given up, both, or one of the workload's own failures. */
import { expect, test } from 'vitest';
import { InFlight } from '../../src/measure/latency/in-flight.ts';
import { OutcomeMeter } from '../../src/measure/requests/outcomes.ts';
import { RequestStream } from '../../src/measure/requests/stream.ts';
import { failureIndex } from '../../src/workload/events.ts';
import { Stage } from './stage.ts';

const CONFLICT = 'canceling statement due to conflict with recovery';

/** Returns the outcomes of a write that succeeds, and of a second one that `steps` ends. */
function outcomesOf(steps: (stage: Stage) => void) {
  const stage = new Stage();
  const run = stage.observed;
  const meter = new OutcomeMeter(run, new RequestStream(run), new InFlight(run));
  stage.transact(0, 1, 1, 1.001);
  stage.at(2).workload.invoked.emit(0, 1);
  steps(stage.at(2.001));
  return meter.finish().find(({ group, transaction }) => group === 0 && transaction === 1);
}

test.each([
  ['23505', 'duplicate key value violates unique constraint', 0, 0],
  ['40001', 'could not serialize access due to concurrent update', 0, 0],
  ['40P01', 'deadlock detected', 0, 0],
  ['40001', CONFLICT, 1, 1],
  ['40P01', CONFLICT, 1, 1],
  ['57014', 'canceling statement due to statement timeout', 1, 1],
  ['25P03', 'terminating connection due to idle-in-transaction timeout', 1, 1],
  ['57P01', 'terminating connection due to administrator command', 1, 0],
  ['25006', 'cannot execute UPDATE in a read-only transaction', 1, 0],
])('%s, %s: %i unserved, %i given up', (sqlstate, message, unserved, givenUp) => {
  const outcomes = outcomesOf(({ workload }) => {
    workload.rejected.emit(0, sqlstate, message, 'pg1', false);
    workload.failed.emit(0, 1, failureIndex(sqlstate));
  });
  expect(outcomes).toMatchObject({ prompt: 1, unserved, givenUp });
});

test('a request that is retried after a cancellation is judged by its last failure', () => {
  const outcomes = outcomesOf((stage) => {
    stage.workload.rejected.emit(0, '40001', CONFLICT, 'pg1', false);
    stage.workload.retried.emit(0, 1);
    stage.at(2.002).workload.failed.emit(0, 1, failureIndex('08006 reset'));
  });
  expect(outcomes).toMatchObject({ unserved: 1, givenUp: 0 });
});
