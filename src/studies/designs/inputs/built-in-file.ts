/** Fits and grows the built-in workload of a file that has servers or clients of its own. */

import { z } from 'zod';
import { entriesAt, type Values } from '../../../components/wiring/values.ts';
import { kindOf, leastCpuSeconds } from '../../../components/workloads/catalog.ts';
import { cpuSecondsAt, cpuSecondsOf } from '../../../components/workloads/weight.ts';
import { formatNumber, formatPercent, significant } from '../../../kernel/format.ts';
import { toSeconds } from '../../../kernel/time.ts';
import { firstPrimaryServer } from '../../../scenario/resolve/servers.ts';
import { builtInKeys } from '../../../scenario/schema/workload.ts';
import { writeRoughDuration, writeSize } from '../../../scenario/units.ts';
import type { Run } from '../../../scenario/variants.ts';
import { changesOf, scaleGroup } from '../../baseline/load.ts';
import { peakRateOf } from '../../baseline/load-profile.ts';
import { sumOf } from '../../estimate/demand.ts';
import type { Changes } from '../../simulator.ts';
import type { Application } from '../application.ts';
import { type Growth, grownBytes, loadFactor, periodOfGrowth, YEAR_DAYS } from '../growth.ts';
import { DEFAULT_APPLICATION, LOADS } from '../question.ts';
import { readServer } from '../server-names.ts';
import { deriveFromServer, MOST_CPU_SECONDS } from '../today/derivation.ts';
import {
  type Checked,
  checkedDerivation,
  growthNote,
  type Inputs,
  meanShareOf,
  todaysServerOf,
} from './inputs.ts';
import { describeMisfit, fitToCpu } from './measured-cpu.ts';
import type { FileContext, PosedFile } from './scenario-inputs.ts';

/** How the workload differs from what is written. It applies alike to every compared file. */
interface Fitted {
  /** The factor on all rates, and a further one on those that the file leaves open. */
  readonly load: number;
  readonly openLoad: number;
  readonly cpuSeconds?: number | undefined;
  readonly workingSet?: number | undefined;
  readonly connections?: number | undefined;
  readonly grown?: { readonly growth: Growth; readonly days: number } | undefined;
}

const groupKeys = z.object(builtInKeys);

/** Returns the client groups with `builtin` as they are written, without those of reports. */
export function builtInGroupsOf({ written }: Pick<Run, 'written'>): [string, Values][] {
  return entriesAt(written, 'workload', 'clients').filter(
    ([, { builtin }]) => builtin !== undefined && builtin !== 'reports',
  );
}

/** Throws `CannotStudy`. */
export async function poseBuiltIn(inputs: Inputs, file: FileContext): Promise<Checked<PosedFile>> {
  const { run, reload, designs } = file;
  const { cpu, growth, period: days = YEAR_DAYS, connections } = inputs;
  const written = applicationOf(run);
  const isOpen =
    inputs.load === undefined && builtInGroupsOf(run).some(([, each]) => isOpenIn(each));
  let fitted: Fitted = {
    load: (inputs.load ?? written.load) / written.load,
    openLoad: 1,
    connections,
  };
  const notes: string[] = [];

  const server = inputs.server ?? (inputs.iops === undefined ? undefined : ownServerOf(run));
  const load = isOpen ? undefined : written.load * fitted.load;
  const measured = todaysServerOf(
    { ...inputs, ...(server && { server }), load } as Inputs,
    designs,
  );
  const derived =
    measured &&
    (await checkedDerivation(
      deriveFromServer({ ...written, load: load ?? written.load }, measured),
    ));
  if (derived && !derived.ok) return derived;
  if (derived) {
    const { today, cpuSeconds, workingSet } = derived.value;
    fitted = {
      ...fitted,
      cpuSeconds,
      workingSet,
      openLoad: isOpen ? today.load / written.load : 1,
    };
    notes.push(...derived.value.notes.slice(inputs.server ? 0 : -1));
  }

  if (cpu !== undefined && inputs.server === undefined) {
    const base = fitted;
    const withValue = (value: number): Fitted =>
      isOpen ? { ...base, openLoad: value } : { ...base, cpuSeconds: value };
    const unknown = {
      first: isOpen ? base.openLoad : (base.cpuSeconds ?? cpuSecondsOf(written)),
      range: isOpen
        ? ([LOADS[0] / written.load, LOADS[1] / written.load] as const)
        : ([leastCpuSeconds(written), MOST_CPU_SECONDS] as const),
      runWith: (value: number) => reload(changesFor(run, withValue(value))),
    };
    const fit = await fitToCpu(cpu, unknown, file.simulator, file.seed);
    const misfit = describeMisfit(cpu, fit);
    const remedy = isOpen
      ? 'check the hardware'
      : 'check `rate`, or leave it out to have it fitted';
    if (misfit !== null) return { ok: false, problems: { cpu: `${misfit}; ${remedy}` } };
    fitted = withValue(fit.value);
    const found = isOpen
      ? `today's peak is taken to be ${formatNumber(significant(await peakWith(fitted), 3))}/s`
      : `a transaction is taken to need ${writeRoughDuration(fit.value)} of CPU time`;
    notes.unshift(`Since ${fit.name} is ${formatPercent(cpu)} busy, ${found}.`);
  }

  async function peakWith(each: Fitted): Promise<number> {
    return peakRateOf((await reload(changesFor(run, each))).scenario);
  }
  const today = { ...written, load: await peakWith(fitted) };
  const share = meanShareOf(inputs, today.load);
  if (!share.ok) return share;
  const later = {
    ...today,
    load: today.load * loadFactor(growth ?? {}, days),
    dataBytes: grownBytes(growth ?? {}, days, today.dataBytes),
  };
  if (growth && later.load > LOADS[1]) {
    const why = `gives ${formatNumber(significant(later.load, 3))}/s, over 100k/s`;
    return { ok: false, problems: { growth: `${why}; shorten the period` } };
  }
  const all = { ...fitted, grown: growth && { growth, days } };
  const value: PosedFile = {
    ...(derived && inputs.server && { today: derived.value.today }),
    grown: growth && periodOfGrowth(growth, days, later.dataBytes),
    meanLoad: share.value && share.value * later.load,
    derivations: growth ? [...notes, growthNote(growth, days, today, later)] : notes,
    apply: async (other) => ({ run: await other.reload(changesFor(other.run, all)) }),
  };
  return { ok: true, value };
}

function isOpenIn(group: Values): boolean {
  return !['rate', 'count', 'every', 'at'].some((key) => key in group);
}

/** Returns the one application that does the work of all groups. */
function applicationOf(run: Run): Application {
  const groups = builtInGroupsOf(run).map(([name, values]) => ({
    ...groupKeys.parse(values),
    rate: run.scenario.workload.clients.get(name)?.rate ?? 1,
  }));
  const all = entriesAt(run.written, 'workload', 'clients').map(([, each]) =>
    groupKeys.parse(each),
  );
  const workload = groups.flatMap(({ builtin }) =>
    builtin === 'reports' ? [] : (builtin ?? []),
  )[0];
  const usual = kindOf({ workload }).reads;
  const rates = sumOf(groups, ({ rate }) => rate);
  const reads =
    rates > 0 ? sumOf(groups, (each) => each.rate * (each.reads ?? usual)) / rates : usual;
  const dataBytes = all.find(({ data }) => data)?.data ?? DEFAULT_APPLICATION.dataBytes;
  const part = all.find((each) => each.working_set)?.working_set;
  const weight = all.find((each) => each.weight)?.weight;
  return {
    ...DEFAULT_APPLICATION,
    workload,
    reads,
    dataBytes,
    load: peakRateOf(run.scenario),
    workingSet: part && ('share' in part ? part.share : part.bytes / dataBytes),
    cpuSeconds:
      typeof weight === 'string'
        ? cpuSecondsAt({ workload, reads }, weight)
        : weight && toSeconds(weight),
  };
}

function ownServerOf({ scenario }: Run): Inputs['server'] {
  const { host } = firstPrimaryServer(scenario.servers);
  const { instance, cores, memoryBytes } = scenario.hosts.get(host)!.machine;
  const read = readServer(instance?.name ?? `${cores} vCPU ${writeSize(memoryBytes)}`);
  return read.ok ? read.value : undefined;
}

/** Returns the changes to a file's own keys. Sessions that it leaves open follow by themselves. */
function changesFor(run: Run, fitted: Fitted): Changes {
  const { load, openLoad, cpuSeconds, workingSet, connections, grown } = fitted;
  const written = new Map(entriesAt(run.written, 'workload', 'clients'));
  const [main] = builtInGroupsOf(run);
  const { dataBytes, workingSet: stated } = applicationOf(run);
  const shared = Object.entries({
    weight: cpuSeconds && `${significant(cpuSeconds * 1000, 6)}ms`,
    // A working set grows with its data.
    working_set: workingSet ?? (grown && stated),
    data: grown && writeSize(grownBytes(grown.growth, grown.days, dataBytes)),
  }).filter(([, value]) => value !== undefined);
  const growth = grown ? loadFactor(grown.growth, grown.days) : 1;
  const uncounted = builtInGroupsOf(run).flatMap(([name, own]) =>
    'count' in own ? [] : (run.scenario.workload.clients.get(name) ?? []),
  );
  const ofGroups = changesOf(run, (group) => {
    const own = written.get(group.name) ?? {};
    const isOpen = 'builtin' in own && isOpenIn(own);
    const factor = load * growth * (isOpen ? openLoad : 1);
    const isCounted = typeof own['count'] === 'number' && group.rate !== null;
    const share = group.count / sumOf(uncounted, ({ count }) => count);
    return {
      ...((factor !== 1 || isOpen) && scaleGroup(group, factor)),
      ...(isCounted && factor > 1 && { count: Math.ceil(group.count * factor) }),
      ...(connections && uncounted.includes(group) && { count: Math.ceil(connections * share) }),
      ...Object.fromEntries(
        shared.filter(([key]) => main !== undefined && (key in own || group.name === main[0])),
      ),
    };
  });
  return { ...ofGroups, ...(grown && main && { 'size.growth_days': 0 }) };
}
