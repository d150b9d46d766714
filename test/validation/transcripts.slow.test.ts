/** Replays transcripts that were recorded on PostgreSQL 18 (validation/interleavings/README.md). */
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { stageHistory } from '../../validation/interleavings/histories/scenario.ts';
import { HISTORIES, readTranscripts } from '../../validation/interleavings/stored.ts';
import { findFirstDifference } from '../../validation/interleavings/transcripts/compare.ts';

const transcripts = readTranscripts();

test('the steps give the answers that PostgreSQL gave', async () => {
  const differences: string[] = [];
  for (const real of transcripts) {
    const difference = await findFirstDifference(real);
    if (difference !== null) differences.push(difference);
  }
  expect(differences.join('\n')).toBe('');
}, 300_000);

test.each(sampleOf(readTranscripts(HISTORIES), 2))(
  'the history $name goes as on PostgreSQL',
  async (real) => {
    expect(await findFirstDifference(real, stageHistory(real))).toBeNull();
  },
  60_000,
);

test('the comparison of histories detects another transaction ID', async () => {
  const real = readTranscripts(HISTORIES)[0]!;
  const results = real.results.map((each) => ({
    ...each,
    answer: each.answer.replace('#4|', '#5|'),
  }));
  expect(await findFirstDifference({ ...real, results }, stageHistory(real))).toMatch(
    /pgherd: .*#4\|/,
  );
});

test.each([{ answer: 'INSERT 0 2' }, { endedAt: 2 }])(
  'the comparison detects %o',
  async (change) => {
    const real = transcripts[0]!;
    const results = real.results.map((each, index) =>
      index === 1 ? { ...each, ...change } : each,
    );
    expect(await findFirstDifference({ ...real, results })).toContain('!! pgherd: INSERT 0 3');
  },
);
