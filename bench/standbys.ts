/**
 * What standbys cost: sixteen of them against one, and what of a run it takes to keep account of
 * their lags and of every commit that may be lost. Both are played by `standbys-rounds.ts`.
 */
import { once } from 'node:events';
import { startThread } from '../src/cli/threads.ts';
import type { StandbyRounds } from './standbys-rounds.ts';
import type { Row } from './table.ts';
import { median } from './timing.ts';

const TARGET_RATIO = 4;
const TARGET_PERCENT = 5;

export async function standbys(): Promise<Row[]> {
  const worker = startThread(new URL('./standbys-rounds.ts', import.meta.url));
  const [[one, sixteen]]: [readonly StandbyRounds[]] = (await once(worker, 'message')) as never;
  await worker.terminate();
  const ratio = median(sixteen!.whole.map((seconds, round) => seconds / one!.whole[round]!));
  return [
    { what: 'a write with 1 standby, metrics and laws on', ...costOf(one!) },
    { what: `with 16: ${judged(ratio, TARGET_RATIO, ' times')}`, ...costOf(sixteen!) },
    ...[one!, sixteen!].map(ofLags),
  ];
}

function ofLags(rounds: StandbyRounds): Row {
  const { standbys, whole } = rounds;
  const percent = (100 * rounds.ofLags) / median(whole);
  const what = `lags and losses with ${standbys}: ${judged(percent, TARGET_PERCENT, '%')}`;
  return { what, ...costOf(rounds, percent / 100) };
}

function judged(value: number, target: number, unit: string): string {
  const verdict = value <= target ? 'within' : 'ABOVE';
  return `${value.toFixed(2)}${unit} (${verdict} the target of ${target}${unit})`;
}

function costOf({ whole, transactions }: StandbyRounds, share = 1) {
  return { nanoseconds: (share * median(whole) * 1e9) / transactions, per: 'transaction' };
}
