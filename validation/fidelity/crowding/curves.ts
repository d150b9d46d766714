/** Published throughputs of one server with few and with many busy sessions for each vCPU. */
import { read } from '../../../src/measure/reading.ts';
import type { Published } from '../cloud/benchmarks.ts';
import { CLOUD_POINTS } from '../cloud/points.ts';
import { replay } from '../cloud/replay.ts';

/** A count of clients, and its published throughput. */
type Figure = readonly [clients: number, tps: number];

export interface Curve {
  /** The published point whose set-up and source it shares. */
  readonly point: string;
  readonly few: Figure;
  readonly many: Figure;
}

/** The count with the source's highest throughput, and its last, with 32 or more for each vCPU. */
export const CURVES: readonly Curve[] = [
  { point: 'snoutdata-32', few: [32, 73_191], many: [256, 47_896] },
  { point: 'read-n2-32', few: [384, 687_834], many: [1_500, 473_759] },
  { point: 'gnosia93-r5.4xlarge', few: [64, 6_763], many: [512, 5_105] },
  { point: 'gnosia93-r6g.4xlarge', few: [256, 6_694], many: [512, 5_724] },
  { point: 'gnosia93-db.r5.2xlarge', few: [128, 1_708], many: [512, 1_500] },
];

export function pointOf({ point }: Curve): Published {
  const found = CLOUD_POINTS.find(({ name }) => name === point);
  if (found === undefined) throw new Error(`there is no published point named ${point}`);
  return found;
}

/** Returns the share of its throughput with few sessions that the simulated server keeps. */
export async function simulatedShare(curve: Curve, set: readonly string[] = []): Promise<number> {
  const rateOf = async ([clients, tps]: Figure): Promise<number> => {
    const { result } = await replay({ ...pointOf(curve), clients, tps }, set);
    return read(result.metrics).amount('throughput.tps');
  };
  return (await rateOf(curve.many)) / (await rateOf(curve.few));
}
