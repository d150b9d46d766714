/**
 * Replays interleavings that were recorded on PostgreSQL 18 (validation/interleavings/README.md).
 */
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { describeComparison, findRegressions } from '../../validation/interleavings/compare.ts';
import type { Recording } from '../../validation/interleavings/interleaving.ts';
import { replayRecordings } from '../../validation/interleavings/replay.ts';
import { readKnownDifferences, readRecordings } from '../../validation/interleavings/stored.ts';

/** Each set of new indexes needs its own plans, so only a sample of these runs. */
function buildsIndex({ steps }: Recording): boolean {
  return steps.some(({ sql }) => sql.startsWith('CREATE INDEX'));
}

test('no interleaving agrees less with PostgreSQL than it did', async () => {
  const recordings = readRecordings();
  const comparisons = await replayRecordings([
    ...recordings.filter((recording) => !buildsIndex(recording)),
    ...sampleOf(recordings.filter(buildsIndex), 8),
  ]);
  const regressions = findRegressions(comparisons, readKnownDifferences());
  expect(regressions.map(describeComparison).join('\n')).toBe('');
}, 300_000);
