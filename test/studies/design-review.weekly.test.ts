/** Checks the review of a compared design against a drill of the scenario that is saved for it. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';
import { drill } from '../../src/studies/drill/drill.ts';
import { deriveOrThrow } from '../../src/studies/experiments/executor.ts';
import { changesTo } from '../../src/studies/values.ts';

const QUESTIONS = [
  { name: 'rds+remote-backup', load: 100, survive: { loss: 'region', rto: '8h', rpo: '1h' } },
  {
    name: 'rds-multi-az+remote-replica',
    load: 300,
    survive: { loss: 'region', rto: '1h', rpo: 0 },
  },
  { name: 'patroni', load: 200, survive: { loss: 'zone', rto: '1min', rpo: 0 } },
  { name: 'aurora-single', load: 100, survive: { loss: 'zone', rto: '15min' } },
  { name: 'azure+replica', load: 100, survive: { loss: 'host' } },
  { name: 'single+remote-replica', load: 50, survive: { loss: 'region', rpo: '1min' } },
];

/** The probes and the phases of the timers differ by a few seconds, and the WAL is estimated. */
function expectSimilar(actual, expected, label) {
  const [a, b] = [actual?.worst ?? 0, expected?.worst ?? 0];
  expect.soft(Math.abs(a - b), `${label}: ${a} and ${b}`).toBeLessThanOrEqual(3 + 0.15 * b);
}

test.each(sampleOf(QUESTIONS, 6))(
  'a drill of $name agrees',
  { timeout: 300_000 },
  async ({ name, load, survive }) => {
    const application = { ...DEFAULT_APPLICATION, load, dataBytes: 20 * 2 ** 30 };
    const asked = applicationRun(application, { drill: { survive } });
    const options = { application, designs: [name], scaling: false, availability: false };
    const { designs } = await compareDesigns(asked, builtInSimulator, options);
    const [{ figures, checks, scenario }] = designs;
    const { variants: _, ...values } = scenario;
    const saved = await deriveOrThrow(builtInSimulator, asked, changesTo(asked, values));
    const only = ['host', 'zone', 'region', 'mistake'];
    const { review, requirements } = await drill(saved, builtInSimulator, {
      only,
      remedies: false,
    });

    expect(figures.review).toHaveLength(review.length);
    for (const [index, drilled] of review.entries()) {
      const { downtime, lostSeconds, affected, assumedRate, ...facts } = drilled;
      const row = figures.review[index];
      expect.soft(row).toMatchObject(facts);
      expect.soft(row.affected).toMatchObject(affected.map(({ group }) => ({ group })));
      expect.soft(row.assumedRate?.bytesPerSecond).toBe(assumedRate?.bytesPerSecond);
      const [own, other] = [row.assumedRate, assumedRate].map((each) => ({ worst: each?.seconds }));
      expectSimilar(own, other, `the restore of ${row.failure}`);
      expectSimilar(row.downtime, downtime, `the downtime of ${row.failure}`);
      expectSimilar(row.lostSeconds, lostSeconds, `the loss of ${row.failure}`);
    }
    expect(requirements.map(({ text, verdict }) => [text, verdict])).toEqual(
      checks.map(({ text, holds }) => [text, holds ? 'held' : 'failed']),
    );
  },
);
