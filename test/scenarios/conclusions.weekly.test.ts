/** The conclusions that a newcomer reads first do not depend on a lucky seed. */
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { COURSE } from '../helpers/course.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';

const FIRST = [
  ...new Set(['failover-loss', 'recovery-conflict', 'split-brain', 'fan-out', ...COURSE]),
];

test.each(sampleOf(FIRST, 4))('the conclusion of %s holds with three seeds', async (name) => {
  const { out } = await pgherdInProcess(['run', name, '--seeds', '3', '--json', '-']);
  expect(JSON.parse(out).conclusion.withheld).toBeNull();
});
