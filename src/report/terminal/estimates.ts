/** Renders the estimates that a study gives before its runs have confirmed them. */
import { formatWhole, significant } from '../../kernel/format.ts';
import { isPoorMatch } from '../../measure/match.ts';
import type { CapacityEstimate } from '../../studies/capacity/result.ts';
import type { HardwareEstimate } from '../../studies/choose/choice.ts';
import { type AssumptionRow, assumptionLines, assumptionRows } from '../assumptions.ts';
import { withEscapedControls } from '../control-characters.ts';
import { NO_MATCH } from '../match.ts';
import { blocksText } from './blocks.ts';
import { type Style, wrap } from './style.ts';

const BY_DEMANDS =
  'This first estimate comes from the CPU and I/O that one short run used. It is not yet tested.';

export function capacityEstimateText(given: readonly CapacityEstimate[], style: Style): string {
  const estimates = withEscapedControls(given);
  const lines = estimates.map((each) => {
    const { variant, load, limit, basis, passed } = each;
    const tps = (rate: number) => `${formatWhole(significant(rate, 2))} tps`;
    const busiest = limit === null ? '' : `, where ${limit} is the busiest`;
    const below = passed && tps(passed) !== tps(load) ? `; ${tps(passed)} passes` : '';
    const text = {
      demands: `${limit} would be fully used at about ${tps(load)}; a latency limit may allow less`,
      windows: `short runs pass up to about ${tps(load)}${busiest}; longer ones may allow less`,
      failure: `a longer run fails at ${tps(load)}${busiest}${below}`,
    }[basis];
    const doubt = isPoorMatch(each) ? `. ${NO_MATCH}, so this is unreliable` : '';
    return `${estimates.length > 1 ? `${variant}: ` : ''}${text}${doubt}`;
  });
  const assumed = assumptionRows(estimates.flatMap((each) => each.assumed));
  return estimateText('Estimate of the capacity, not yet confirmed.', lines, assumed, style);
}

function priceText(fixedMonthly: number | null): string {
  if (fixedMonthly === null) return 'billed by its use';
  return `for $${formatWhole(fixedMonthly)} a month plus usage`;
}

export function hardwareEstimateLines(estimate: HardwareEstimate): string[] {
  const lines = estimate.options.map(({ name, servers, label, fixedMonthly }) =>
    label === null
      ? `${name}: no machine clearly carries the load`
      : `${name}: ${servers} × ${label}, ${priceText(fixedMonthly)}`,
  );
  const doubt = isPoorMatch(estimate) ? ` ${NO_MATCH}, so it is unreliable.` : '';
  return [BY_DEMANDS + doubt, ...lines];
}

export function hardwareEstimateText(
  given: HardwareEstimate,
  style: Style,
  assumed = assumptionRows(given.assumed),
): string {
  const [title, ...lines] = hardwareEstimateLines(withEscapedControls(given));
  return estimateText(title!, lines, assumed, style);
}

function estimateText(
  title: string,
  lines: readonly string[],
  assumed: readonly AssumptionRow[],
  style: Style,
): string {
  const indented = lines.flatMap((text) => wrap(text, style.width - 2, 2).map((l) => `  ${l}`));
  return blocksText([
    [...wrap(title, style.width).map(style.strong), ...indented],
    assumptionLines(assumed, style),
  ]);
}
