import { expect, it, vi } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { CLOUD_POINTS } from '../../validation/fidelity/cloud/points.ts';
import { recorded } from '../../validation/fidelity/cloud/record.ts';
import { replay } from '../../validation/fidelity/cloud/replay.ts';

// The largest points take three minutes on a busy host.
vi.setConfig({ testTimeout: 600_000 });

const RECORDED = CLOUD_POINTS.filter(({ name }) => name in recorded());

/** If this fails, run `npm run validate:fidelity -- --cloud`. */
it.each(sampleOf(RECORDED, 12))('$name is within 5% of its recorded throughput', async (point) => {
  const { result } = await replay(point);
  const ratio = result.metrics['throughput.tps']! / recorded()[point.name]!.tps;
  expect(Math.abs(ratio - 1)).toBeLessThan(0.05);
});
