/**
 * Stages the lessons on real servers. Each staging checks the lesson's mechanism, its message, and
 * the result of its query at the decisive moment.
 */
import { expect, test } from 'vitest';
import { PGBOUNCER } from '../../scripts/shared/real-pgbouncer.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { COURSE } from '../helpers/course.ts';
import { questionOf } from './play.ts';
import { ON_ONE_SERVER } from './staging/one-server.ts';
import { WITH_A_STANDBY } from './staging/standby.ts';

const STAGINGS = { ...WITH_A_STANDBY, ...ON_ONE_SERVER };

test('only the lessons about etcd and Neon have no staging', () => {
  expect(COURSE.filter((name) => !(name in STAGINGS))).toEqual(['quorum-table', 'neon-durability']);
});

for (const [name, stage] of sampleOf(Object.entries(STAGINGS), 3))
  test.skipIf(name === 'pool-exhaustion' && !PGBOUNCER)(
    `real servers show the lesson of ${name}`,
    () => {
      const { query, message } = questionOf(name);
      return stage(query!, (message!.match ?? message!.text!).trim());
    },
    300_000,
  );
