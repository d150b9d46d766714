/** Checks the inputs of a comparison against each other, and makes an application of them. */

import type { Values } from '../../../components/wiring/values.ts';
import { kindOf, leastCpuSeconds } from '../../../components/workloads/catalog.ts';
import { cpuSecondsAt, cpuSecondsOf } from '../../../components/workloads/weight.ts';
import { CLOUDS, cloudOf, isWithoutZones } from '../../../hardware/presets/clouds.ts';
import { findInstance } from '../../../hardware/presets/instances.ts';
import type { Cloud } from '../../../hardware/presets/region-prices.ts';
import { MIB } from '../../../hardware/sizes.ts';
import { formatBytes, formatNumber, significant } from '../../../kernel/format.ts';
import { writeRoughDuration, writeSize } from '../../../scenario/units.ts';
import type { Run } from '../../../scenario/variants.ts';
import { type Application, applicationScenario, type Defaulted } from '../application.ts';
import { refusalOf } from '../choice/entries.ts';
import { type Growth, grownBytes, loadFactor, periodText, YEAR_DAYS } from '../growth.ts';
import {
  countedIn,
  countsQueries,
  describeDailyPeak,
  describeEventAssumption,
  formatTransactionRate,
} from '../load-text.ts';
import { isOwnDesign } from '../machine.ts';
import type { DesignOptions, FittedServer, TodaysServer, Wishes } from '../options.ts';
import {
  DEFAULT_APPLICATION,
  INPUTS,
  type Input,
  LOADS,
  type Part,
  READERS,
  type Read,
  SIZES,
} from '../question.ts';
import { inferService, serverOn } from '../service.ts';
import { type Derivation, deriveFromServer } from '../today/derivation.ts';
import { applicationDemand, statementsOf } from '../workloads/demand.ts';

/** The inputs as the user wrote them. One that is empty or absent has its default. */
export type InputTexts = { readonly [Key in Input]?: string | undefined };

export type Inputs = {
  readonly [Key in Input]?: Extract<ReturnType<(typeof READERS)[Key]>, { ok: true }>['value'];
} & {
  /** A sentence for each input that was converted, or raised to the least that is modelled. */
  readonly adjustments?: readonly string[];
};

/** A value, or the reason why each wrong input is wrong. */
export type Checked<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly problems: { readonly [Key in Input]?: string } };

/** The typical application of a question. */
export interface Posed {
  readonly application: Application;
  readonly beforeGrowth: Application;
  readonly scenario: Values;
  /** Sentences that state what was derived from the inputs. */
  readonly derivations: readonly string[];
  readonly today: FittedServer | undefined;
}

/** No design has a server with more cores, so a heavier load would only be slow to simulate. */
const MOST_BUSY_CORES = 500;

/** Each of these inputs implies the designs with `+own`. */
const OF_OWN_HARDWARE = ['machine', 'sites', 'distance'] as const;

const wrong = (input: Input, why: string) => ({ ok: false, problems: { [input]: why } }) as const;

/**
 * `nameOf` gives the flag or the label by which a message names another input. With
 * `hasOwnServers`, the measured figures may be those of a file's servers.
 */
export function readInputs(
  texts: InputTexts,
  nameOf: (input: Input) => string,
  hasOwnServers = false,
): Checked<Inputs> {
  const all = INPUTS.flatMap((key): [Input, Read<unknown>][] => {
    const text = texts[key]?.trim();
    return text ? [[key, READERS[key](text)]] : [];
  });
  const problems = all.flatMap(([key, read]) => (read.ok ? [] : [[key, read.why]]));
  if (problems.length > 0) return { ok: false, problems: Object.fromEntries(problems) };
  const value: Inputs = Object.fromEntries(all.map(([key, read]) => [key, read.ok && read.value]));
  const has = (input: Input) => value[input] !== undefined;
  if (has('server') && !has('cpu') && !has('load'))
    return wrong(
      'server',
      `gives no load by itself; add ${nameOf('cpu')}, such as 40%, or ${nameOf('load')}`,
    );
  const figure = (['cpu', 'iops'] as const).find(has);
  if (figure && !has('server') && !hasOwnServers)
    return wrong(
      figure,
      `describes today's server; add ${nameOf('server')}, such as db.r6g.xlarge`,
    );
  if (has('iops') && !has('cpu'))
    return wrong('iops', `needs the CPU utilization too; add ${nameOf('cpu')}, such as 40%`);
  if (has('cpu') && has('load') && has('cpuTime')) {
    const both = `${nameOf('load')} and ${nameOf('cpu')}`;
    return wrong('cpuTime', `follows from ${both}; give only two of the three`);
  }
  const { server, service } = value;
  if (server && service && !serverOn(server, service.parts.design.hosting)) {
    const usual = inferService(server, []).name;
    return wrong(
      'service',
      `${service.name} has no ${server.name}; name another, such as ${usual}`,
    );
  }
  if (value.sites === 1 && has('distance'))
    return wrong('distance', `needs two sites or more; leave it out, or raise ${nameOf('sites')}`);
  if (has('iops') && has('workingSet'))
    return wrong('workingSet', `follows from ${nameOf('iops')}; give only one of the two`);
  return { ok: true, value: roundUp(toTransactions(value, texts), texts) };
}

/** The inputs that may be given in queries per second. */
export const RATES = ['load', 'meanLoad'] as const;

/**
 * Converts each rate to transactions, and states how. Queries are divided by the statements in a
 * transaction of the built-in workload.
 */
function toTransactions(inputs: Inputs, texts: InputTexts): Inputs {
  const daily = describeDailyPeak(texts.load);
  if (!daily && RATES.every((key) => countedIn(texts[key]) === 'transaction')) return inputs;
  const { workload = DEFAULT_APPLICATION.workload, load, meanLoad } = inputs;
  const { reads = kindOf({ workload }).reads } = inputs;
  const statements = statementsOf(applicationDemand({ ...DEFAULT_APPLICATION, workload, reads }));
  const adjustments: string[] = [];
  const convert = (key: (typeof RATES)[number], rate: number): number => {
    const assumption = describeEventAssumption(texts[key]);
    if (assumption)
      adjustments.push(`${texts[key]} is ${formatTransactionRate(rate)}, ${assumption}.`);
    if (!countsQueries(texts[key])) return rate;
    const transactions = significant(rate / statements, 3);
    adjustments.push(
      `${texts[key]} is ${formatTransactionRate(transactions)}, since a transaction of ` +
        `${kindOf({ workload }).title} has ${significant(statements, 3)} statements on average.`,
    );
    return transactions;
  };
  return {
    ...inputs,
    ...(load && { load: convert('load', load) }),
    ...(meanLoad &&
      'amount' in meanLoad && { meanLoad: { amount: convert('meanLoad', meanLoad.amount) } }),
    adjustments: daily ? [...adjustments, daily] : adjustments,
  };
}

const LEAST = [
  ['load', LOADS[0], `${LOADS[0]}/s`],
  ['data', SIZES[0], writeSize(SIZES[0], MIB)],
] as const;

function roundUp(inputs: Inputs, texts: InputTexts): Inputs {
  const low = LEAST.filter(([key, least]) => (inputs[key] ?? least) < least);
  if (low.length === 0) return inputs;

  const roundings = low.map(
    ([key, , least]) =>
      `The ${key} of ${texts[key]} is rounded up to ${least}, the least that is modelled.`,
  );
  const adjustments = [...(inputs.adjustments ?? []), ...roundings];
  return { ...inputs, ...Object.fromEntries(low), adjustments };
}

/** Returns the problem if an input describes own hardware, but none of the named designs has it. */
export function ownHardwareProblem(
  designs: readonly string[],
  inputs: Inputs,
): { readonly [Key in Input]?: string } | null {
  const given = OF_OWN_HARDWARE.find((key) => key in inputs);
  if (!given || designs.length === 0 || designs.some(isOwnDesign)) return null;
  return { [given]: 'is used by no design; add +own to one, as in single+own' };
}

/** Returns today's server on its service, which `designs` help to infer; null if there is none. */
export function todaysServerOf(
  inputs: Inputs,
  designs: readonly string[] = [],
): TodaysServer | null {
  const { server: named, cpu, iops, load } = inputs;
  if (!named || !cpu) return null;
  const service = inputs.service ?? inferService(named, designs);
  const server = serverOn(named, service.parts.design.hosting) ?? named;
  return { server, service, isServiceAssumed: !inputs.service, cpu, iops, load };
}

/** Returns the options of a comparison that concern its hardware and its vendor. */
export function wishesOf(
  inputs: Inputs,
  today: FittedServer | undefined,
  designs: readonly string[] = [],
): Wishes &
  Pick<
    DesignOptions,
    'today' | 'cloud' | 'service' | 'statedService' | 'machine' | 'quote' | 'sites'
  > {
  const { instance, utilization, replicas, workers, connections, region, service } = inputs;
  const { sites: count, distance: roundTrip } = inputs;
  const cloud = (!region && service?.parts.design.hosting.vendor) || impliedCloud(inputs);
  const implied = !today && inputs.server?.cloud ? inferService(inputs.server, designs) : undefined;
  return {
    instance,
    utilization,
    replicas,
    workers,
    connections,
    growth: inputs.growth,
    period: inputs.period,
    server: today?.server ?? inputs.server,
    today,
    cloud,
    machine: inputs.machine?.hardware,
    quote: inputs.machine,
    sites: count || roundTrip ? { count, roundTrip } : undefined,
    service: (service ?? implied)?.parts.design.name,
    statedService: service?.name,
  };
}

/** Returns the keys of `drill.survive` that the inputs give. */
export function survivalKeys({ survive, rto, rpo, region, sites }: Inputs): Record<string, string> {
  // The usual default is the loss of a zone, which would take every server here.
  const hasOneZone = sites === 1 || isWithoutZones(region ?? '');
  const loss = survive ?? ((rto || rpo) && hasOneZone ? 'host' : undefined);
  return { ...(loss && { loss }), ...(rto && { rto }), ...(rpo && { rpo }) };
}

/** Turns the failure to build today's service into a problem of that input. */
export function checkedDerivation(deriving: Promise<Derivation>): Promise<Checked<Derivation>> {
  return deriving.then(
    (value) => ({ ok: true, value }) as const,
    (thrown) => wrong('service', `cannot be built: ${refusalOf(thrown)}`),
  );
}

/** Returns a part as a share of `whole`. */
export function shareOf(part: Part, whole: number): number {
  return 'share' in part ? part.share : part.amount / whole;
}

/** Returns the application without its growth, and without what follows from today's server. */
export function applicationToday(
  inputs: Inputs,
  designs: readonly string[] = [],
): Checked<Application> {
  const { workload = DEFAULT_APPLICATION.workload } = inputs;
  const region = inputs.region ?? CLOUDS[impliedCloud(inputs) ?? 'aws'].referenceRegion;
  const kind = kindOf({ workload });
  const { load = kind.load, reads = kind.reads } = inputs;
  const dataBytes = inputs.data ?? DEFAULT_APPLICATION.dataBytes;
  const workingSet = inputs.workingSet && shareOf(inputs.workingSet, dataBytes);
  if (workingSet !== undefined && workingSet > 1) {
    const why = `exceeds the data, ${formatBytes(dataBytes)}; lower it, or give the data size`;
    return wrong('workingSet', why);
  }
  const isBought = OF_OWN_HARDWARE.some((key) => key in inputs) || designs.some(isOwnDesign);
  if (inputs.period !== undefined && inputs.growth === undefined && !isBought)
    return wrong('period', 'is the time for which the application grows; give the growth too');
  const { connections } = inputs;
  const application = { workload, load, reads, dataBytes, region, workingSet };
  return withCpuTime(connections ? { ...application, connections } : application, inputs);
}

function withCpuTime(application: Application, { cpuTime }: Inputs): Checked<Application> {
  if (cpuTime === undefined) return { ok: true, value: application };
  const cpuSeconds = typeof cpuTime === 'number' ? cpuTime : cpuSecondsAt(application, cpuTime);
  const least = significant(leastCpuSeconds(application), 4);
  if (significant(cpuSeconds, 4) >= least)
    return { ok: true, value: { ...application, cpuSeconds: Math.max(least, cpuSeconds) } };
  const other = application.workload === 'lookups' ? '' : ', or choose the workload lookups';
  const why =
    `is below the ${writeRoughDuration(least)} that the statements of ` +
    `${kindOf(application).title} take; give at least that${other}`;
  return wrong('cpuTime', why);
}

/** Like `pose`, but first fits the application to today's server, if the inputs name one. */
export async function poseOnServer(
  inputs: Inputs,
  today: Application,
  designs: readonly string[] | undefined,
  outlines?: Map<string, Run>,
): Promise<Checked<Posed>> {
  const server = todaysServerOf(inputs, designs);
  if (server === null) return pose(inputs, today);
  const derived = await checkedDerivation(deriveFromServer(today, server, outlines));
  if (!derived.ok) return derived;
  const { cpuSeconds, workingSet, today: fitted } = derived.value;
  const application = {
    ...today,
    load: fitted.load,
    workingSet,
    ...(cpuSeconds && { cpuSeconds }),
  };
  return pose(inputs, application, derived.value);
}

/** Returns the application at the end of its growth. `derived` comes from today's server. */
export function pose(inputs: Inputs, today: Application, derived?: Derivation): Checked<Posed> {
  const { growth, period = YEAR_DAYS, commit: commitment } = inputs;
  const peak = today.load;
  const meanShare = meanShareOf(inputs, peak);
  if (!meanShare.ok) return meanShare;
  const load = significant(peak * loadFactor(growth ?? {}, period), 6);
  const dataBytes = grownBytes(growth ?? {}, period, today.dataBytes);
  const most = Math.min(LOADS[1], significant(MOST_BUSY_CORES / cpuSecondsOf(today), 2));
  const weight = inputs.cpuTime ? ' with this CPU time' : '';
  const subject = `a comparison of ${kindOf(today).title}${weight}`;
  const limit = `${subject} takes at most ${formatNumber(most)}/s`;
  const after = `after ${periodText(period)}`;
  if (peak > most) {
    const why = `means ${formatNumber(peak)}/s, but ${limit}; choose a heavier workload`;
    return derived && !inputs.load ? wrong('server', why) : wrong('load', `is too high: ${limit}`);
  }
  if (load > most)
    return wrong('growth', `exceeds the limit ${after}: ${limit}; shorten the period`);
  if (dataBytes > SIZES[1])
    return wrong('growth', `gives more than 64TB of data ${after}; shorten the period`);
  const application = {
    ...today,
    load,
    dataBytes,
    meanLoad: meanShare.value && significant(meanShare.value * load, 6),
    grownDays: growth && period,
    ...(derived && { isLoadDerived: true }),
    commitment,
  };
  const grown = growth ? [growthNote(growth, period, today, application)] : [];
  const scenario = applicationScenario(application, defaultsOf(inputs));
  const survive = survivalKeys(inputs);
  if (Object.keys(survive).length > 0) scenario['drill'] = { survive };
  const derivations = [...(inputs.adjustments ?? []), ...(derived?.notes ?? []), ...grown];
  const value = { application, beforeGrowth: today, scenario, derivations, today: derived?.today };
  return { ok: true, value };
}

/** Returns the mean load as a share of today's `peak`, if it was given. */
export function meanShareOf({ meanLoad }: Inputs, peak: number): Checked<number | undefined> {
  const value = meanLoad && shareOf(meanLoad, peak);
  if (value === undefined || value <= 1) return { ok: true, value };
  const why = `is above the peak of ${formatNumber(peak)}/s; lower it, or give a share such as 30%`;
  return wrong('meanLoad', why);
}

function defaultsOf(inputs: Inputs): Defaulted[] {
  const { workload, load, server, reads, data, region, meanLoad, growth, period, commit } = inputs;
  const isMissing: Partial<Record<Defaulted, boolean>> = {
    workload: !workload,
    load: !load && !server,
    transactionWeight: server !== undefined && !load,
    reads: reads === undefined,
    dataBytes: !data,
    region: !region,
    meanLoad: !meanLoad,
    grownDays: !growth,
    period: growth !== undefined && !period,
    commitment: !commit,
  };
  return (Object.keys(isMissing) as Defaulted[]).filter((key) => isMissing[key]);
}

export function growthNote(
  { compound }: Growth,
  days: number,
  from: Application,
  to: Application,
): string {
  const data = `from ${formatBytes(from.dataBytes)} to ${formatBytes(to.dataBytes)}`;
  const load = compound
    ? `the load from ${formatNumber(from.load)}/s to ${formatNumber(significant(to.load, 3))}/s`
    : 'the load stays the same';
  return (
    `The hardware and the bills are those after ${periodText(days)}, in which the data grows ` +
    `${data} and ${load}.`
  );
}

/** Returns the cloud of the region, or else that of the named service or machines, if any. */
export function impliedCloud({ region, service, server, instance }: Inputs): Cloud | undefined {
  return (
    cloudOf(region ?? '') ??
    service?.parts.design.hosting.cloud ??
    server?.cloud ??
    findInstance(instance ?? '')?.cloud
  );
}
