import { expect, it } from 'vitest';
import { CLOUD_POINTS } from '../../bench/fidelity/cloud/points.ts';
import { recorded } from '../../bench/fidelity/cloud/record.ts';
import { replay } from '../../bench/fidelity/cloud/replay.ts';
import { sampleOf } from '../helpers/sample.ts';

/** If this fails, run `npm run fidelity -- --cloud` and update `src/measure/error-ranges.ts`. */
it.each(sampleOf(CLOUD_POINTS, 4))(
  '$name is within 5% of its recorded throughput',
  (point) => {
    const ratio = replay(point).metrics['throughput.tps']! / recorded()[point.name]!;
    expect(Math.abs(ratio - 1)).toBeLessThan(0.05);
  },
  120_000,
);
