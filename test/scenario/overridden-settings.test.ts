/** A shared setting that every server overrides has no effect, and so leaves no gap. */
import { describe, expect, test } from 'vitest';
import { load } from './support.ts';

function warningsOf(shared, first, second) {
  const values = {
    postgresql: shared,
    servers: { pg1: { postgresql: first }, pg2: { standby_of: 'pg1', postgresql: second } },
    workload: { pgbench: { scale: 1 }, clients: { app: { connect: 'pg1' } } },
  };
  return load(JSON.stringify(values)).warnings.map(({ what, why }) => `${what}: ${why}`);
}

describe.each([
  ['fsync', 'off', 'on'],
  ['full_page_writes', 'off', 'on'],
  ['zero_damaged_pages', 'on', 'off'],
  ['pg_stat_statements.track', 'all', 'top'],
])('%s = %s', (name, sharedValue, ownValue) => {
  const [shared, own] = [{ [name]: sharedValue }, { [name]: ownValue }];

  test('is as if absent if every server overrides it', () => {
    expect(warningsOf(shared, own, own)).toEqual(warningsOf({}, own, own));
  });

  test('keeps its warning if one server uses it', () => {
    expect(warningsOf(shared, own, {})).toEqual(expect.arrayContaining(warningsOf(shared, {}, {})));
    expect(warningsOf(shared, {}, {})).not.toEqual(warningsOf({}, {}, {}));
  });
});
