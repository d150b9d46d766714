/** Says whether today's server suffices, and what a dearer recommendation buys. */

import { counted, formatBytes, formatPercent, significant } from '../../kernel/format.ts';
import { quotedName } from '../../measure/names.ts';
import type { DesignComparison, TodaysRow, TodaysVerdict } from '../../studies/designs/result.ts';
import {
  type BuiltDesign,
  failsOver,
  isLossless,
  storageCost,
} from '../../studies/designs/winners.ts';
import { listed } from '../drill/wording.ts';
import { dollars } from './cells.ts';

/** Today's bill is an estimate, so a difference below this share of it is not named. */
const SAME_BILL = 0.02;
/** Machines of one size differ by up to this share of their memory, which is no gain. */
const SAME_MEMORY = 0.1;
/** A smaller gain in the speed of a vCPU is not worth naming. */
const SAME_SPEED = 0.15;

/** Says whether today's server suffices; empty without a verdict on today's server. */
export function describeToday(
  { today, todaysVerdict, application }: DesignComparison,
  best?: BuiltDesign,
): string {
  if (!today) return application && best ? describeUnmeasured(best) : '';
  if (!todaysVerdict) return '';
  const { objection, meetsRequirements, grown } = todaysVerdict;
  const subject = `Today’s ${today.machine.includes(' ') ? 'server' : today.machine}`;
  if (objection !== null) return `${subject} does not suffice: ${objection}.`;
  if (!meetsRequirements)
    return `${subject} carries the load, but its design misses a requirement.`;

  const later = { ...today, ...grown };
  if (best && isUnchanged(later, best))
    return grown
      ? `${subject} suffices for this load, so keep it and let its storage grow.`
      : `${subject} suffices for this load, so keep it.`;
  const when = grown ? ' once the data has grown' : '';
  const price = later.monthly === null ? '' : `, at about ${dollars(later.monthly)} a month${when}`;
  return `${subject} suffices for this load${price}.`;
}

/** Whether the recommendation is today's server as it is. */
export function keepsToday({ today, todaysVerdict }: DesignComparison, best: BuiltDesign): boolean {
  if (!today || !todaysVerdict?.meetsRequirements || todaysVerdict.objection !== null) return false;
  return isUnchanged({ ...today, ...todaysVerdict.grown }, best);
}

/** Without a measured utilization, today's server gets an estimate and no verdict. */
function describeUnmeasured({ name, options }: BuiltDesign): string {
  const own = options.find(({ role }) => role === 'today');
  if (!own) return '';

  const state = own.cpu < 1 ? `about ${formatPercent(own.cpu)} busy` : 'saturated';
  return `Today’s ${own.machine} would be ${state} in ${quotedName(name)}; that was not measured.`;
}

/** Compares the recommendation with a server that carries the load; empty for any other. */
export function describeChange(
  { today: measured, todaysVerdict }: DesignComparison,
  best: BuiltDesign,
): string {
  const today = measured && { ...measured, ...todaysVerdict?.grown };
  if (!today || todaysVerdict?.objection !== null || isUnchanged(today, best)) return '';
  const gains = listed(listGains(today, todaysVerdict, best));
  const { monthly } = best.figures;
  if (monthly === null || today.monthly === null) return gains && `The change buys ${gains}.`;

  const extra = monthly - today.monthly;
  if (Math.abs(extra) < SAME_BILL * today.monthly)
    return `It costs about the same${todaysVerdict.grown ? '' : ' as today'}.`;
  if (extra < 0) {
    const shrinking = describeShrinking(today, todaysVerdict, best);
    return `It saves about ${dollars(-extra)} a month.${shrinking}`;
  }
  return `The extra ${dollars(extra)} a month buys ${gains || 'no more CPU power or memory'}.`;
}

/** Says what a machine with fewer vCPUs relies on; empty for any other. */
function describeShrinking(
  today: TodaysRow,
  { cpu }: TodaysVerdict,
  { figures }: BuiltDesign,
): string {
  const { vcpus, cpuUtilization, replicas, workers, sizes } = figures;
  if (vcpus >= today.vcpus || replicas > 0 || workers > 0 || sizes) return '';
  const speedup = (today.vcpus * cpu) / (vcpus * cpuUtilization);
  const unit = figures.cloud === 'own' ? 'CPU' : 'vCPU';
  const rating =
    speedup > 1 + SAME_SPEED
      ? `, if each ${unit} does ${significant(speedup, 2)} times the work of today’s; ` +
        'test that first'
      : '';
  return (
    ` Its ${counted(vcpus, unit)} will be ${formatPercent(cpuUtilization)} busy, against ` +
    `${formatPercent(cpu)} of today’s ${today.vcpus}${rating}.`
  );
}

function isUnchanged(today: TodaysRow, { name, figures }: BuiltDesign): boolean {
  const isDearer = (figures.monthly ?? 0) >= (1 + SAME_BILL) * (today.monthly ?? Infinity);
  return name === today.design && figures.machine === today.machine && !isDearer;
}

function describeMoreStorage(today: TodaysRow, { name, figures }: BuiltDesign): string | null {
  const { storage, design } = today;
  if (!storage || storageCost(figures.bill) <= (1 + SAME_BILL) * storage.monthly) return null;

  // Another design may only pay for more copies of the same data.
  if (figures.disk === null || storage.disk === null)
    return name === design ? 'more storage' : null;
  return figures.disk === storage.disk
    ? null
    : `storage of ${figures.disk} instead of ${storage.disk}`;
}

function listGains(today: TodaysRow, verdict: TodaysVerdict, best: BuiltDesign): string[] {
  const { figures } = best;
  const { cpuUtilization, memoryBytes, replicas } = figures;
  const [before, after] = [verdict.cpu, cpuUtilization].map((each) => formatPercent(each));
  const isLessBusy = figures.machine !== today.machine && cpuUtilization < verdict.cpu;
  return [
    failsOver(figures) && !verdict.failsOver && 'automatic failover',
    isLossless(figures) && !verdict.isLossless && 'commits that outlive their host',
    !verdict.meetsRequirements && 'a design that meets the requirements',
    isLessBusy && before !== after && `a peak of ${after} CPU instead of ${before}`,
    memoryBytes > (1 + SAME_MEMORY) * today.memoryBytes && `${formatBytes(memoryBytes)} of memory`,
    describeMoreStorage(today, best),
    replicas > 0 && !today.design.includes('+replica') && counted(replicas, 'read replica'),
  ].flatMap((each) => each || []);
}
