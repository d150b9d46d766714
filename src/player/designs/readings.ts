/** Says how each field of the form was read, so that no default or conversion goes unseen. */

import { kindOf } from '../../components/workloads/catalog.ts';
import { ACTIVE_SHARE } from '../../components/workloads/values.ts';
import { cpuSecondsAt, cpuSecondsOf } from '../../components/workloads/weight.ts';
import { cloudOf } from '../../hardware/presets/clouds.ts';
import { GIB } from '../../hardware/sizes.ts';
import { formatExactNumber, formatExactSize } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { cloudTitle } from '../../report/designs/cells.ts';
import { formatLimit } from '../../report/designs/review.ts';
import { parseDuration, parseFraction, writeShare } from '../../scenario/units.ts';
import type { Application } from '../../studies/designs/application.ts';
import { type Growth, periodText, YEAR_DAYS } from '../../studies/designs/growth.ts';
import { type Inputs, shareOf } from '../../studies/designs/inputs/inputs.ts';
import {
  countsQueries,
  describeDailyPeak,
  describeEventAssumption,
} from '../../studies/designs/load-text.ts';
import {
  DEFAULT_APPLICATION,
  INPUTS,
  type Input,
  type Part,
  READERS,
} from '../../studies/designs/question.ts';
import type { FieldTexts, Question } from './protocol.ts';

/** The values that follow from the fields. Each is absent if a wrong field keeps it unknown. */
export interface Understood {
  /** The inputs after their conversions. */
  readonly inputs?: Inputs;
  /** The application before its growth. */
  readonly today?: Application;
  readonly availability: string | null;
}

/** Returns a sentence for each field that has a valid quantity or a default. */
export function describeReadings(question: Question, understood: Understood): FieldTexts {
  const typed = readEach(question);
  const inputs = { ...typed, ...understood.inputs };
  const { workload = DEFAULT_APPLICATION.workload } = inputs;
  const kind = kindOf({ workload });
  const { load = kind.load, reads = kind.reads, data = DEFAULT_APPLICATION.dataBytes } = inputs;
  const today = understood.today ?? {
    ...DEFAULT_APPLICATION,
    workload,
    load,
    reads,
    dataBytes: data,
  };
  const isDerived = (key: Input) => inputs.cpu !== undefined && !question[key].trim();

  const { cpuTime, workingSet, meanLoad, growth, server, machine, distance } = inputs;
  const cpuSeconds = typeof cpuTime === 'string' ? cpuSecondsAt(today, cpuTime) : cpuTime;
  const inUse = workingSet ?? { share: today.workingSet ?? ACTIVE_SHARE };
  const peak =
    understood.today?.load ?? (isDerived('load') ? undefined : understood.inputs && load);
  const usualRegion = understood.today?.region;
  const daily = describeDailyPeak(question.load);
  const values: { [Key in Input]?: string | false | 0 | undefined } = {
    load:
      (understood.inputs || !countsQueries(question.load)) &&
      rateText(today.load) +
        (raisedText(typed.load, inputs.load) || conversionText(question.load)) +
        (daily && `. ${daily}`),
    data:
      formatExactSize(data) +
      (raisedText(typed.data, inputs.data) || unitText(question.data, data)),
    cpuTime: millisecondText(cpuSeconds ?? cpuSecondsOf(today)),
    region: inputs.region ?? (usualRegion && defaultRegionText(usualRegion)),
    reads: writeShare(reads),
    workingSet: partText(inUse, understood.inputs && data, 'the data', formatExactSize),
    meanLoad:
      (understood.inputs || !countsQueries(question.meanLoad)) &&
      partText(meanLoad ?? { share: 1 }, peak, 'the peak', rateText) +
        conversionText(question.meanLoad),
    growth: growth && growthText(growth),
    period: (growth || inputs.period) && periodText(inputs.period ?? YEAR_DAYS),
    rto: limitText(inputs.rto),
    rpo: limitText(inputs.rpo),
    server: server && `${server.vcpus} vCPUs, ${formatExactSize(server.memoryBytes)}`,
    cpu: inputs.cpu && writeShare(inputs.cpu),
    iops: inputs.iops && `${formatExactNumber(inputs.iops)} IOPS`,
    machine: machine && `${machine.name}, ${machine.diskName}${priceText(machine.price)}`,
    distance: distance && `a round trip of ${millisecondText(distance)}`,
    utilization: inputs.utilization && writeShare(inputs.utilization),
    connections: inputs.connections && `${formatExactNumber(inputs.connections)} connections`,
  };

  const fromServer: Partial<Record<Input, unknown>> = {
    load: true,
    cpuTime: inputs.load,
    workingSet: inputs.iops,
  };
  const sentences = INPUTS.flatMap((key) => {
    const text = values[key];
    if (!text) return [];
    if (question[key].trim()) return key in typed ? [[key, `Read as ${text}`]] : [];
    if (!(isDerived(key) && fromServer[key])) return [[key, `Default: ${text}`]];
    return understood.today ? [[key, `From today’s server: ${text}`]] : [];
  });
  const share = parseFraction(understood.availability ?? '');
  return {
    ...Object.fromEntries(sentences),
    ...(share.ok && { availability: `Read as ${writeShare(share.value, 8)}` }),
  };
}

/** Returns the value of each field that is valid by itself. */
function readEach(question: Question): Inputs {
  const entries = INPUTS.flatMap((key) => {
    const text = question[key].trim();
    const read = text ? READERS[key](text) : null;
    return read?.ok ? [[key, read.value]] : [];
  });
  return Object.fromEntries(entries);
}

/** Gives a part as a share and as an amount, or only as it was typed if `whole` is unknown. */
function partText(
  part: Part,
  whole: number | undefined,
  name: string,
  format: (amount: number) => string,
): string {
  if (whole === undefined) return 'share' in part ? writeShare(part.share) : format(part.amount);
  const share = shareOf(part, whole);
  return `${writeShare(share, 3)} of ${name}, ${format(share * whole)}`;
}

function rateText(perSecond: number): string {
  return `${formatExactNumber(perSecond)} transaction${perSecond === 1 ? '' : 's'}/s`;
}

/** Says how a load that counts something else became one of transactions. */
function conversionText(typed: string): string {
  if (countsQueries(typed)) return ', since a transaction has several queries';
  const assumption = describeEventAssumption(typed);
  return assumption && `, ${assumption}`;
}

/** Each design runs in its own cloud, so a default names the region of only some designs. */
function defaultRegionText(region: string): string {
  return `${region} on ${cloudTitle(cloudOf(region)!)}, or the usual region of a design’s cloud`;
}

function millisecondText(seconds: number): string {
  return `${formatExactNumber(1000 * seconds)} ms`;
}

/** Gives the factor between the typed unit of a size and the one that `formatExactSize` shows. */
function unitText(typed: string, bytes: number): string {
  const prefix = /([mgt])(?:i?b?|bytes?)$/i.exec(typed.trim())?.[1]?.toUpperCase();
  if (prefix === 'T') return ', since 1 TB is 1,024 GB';
  return prefix === (bytes < GIB ? 'G' : 'M') ? ', since 1 GB is 1,024 MB' : '';
}

function raisedText(typed = 0, used = 0): string {
  return used > typed ? ', the least that is modelled' : '';
}

function limitText(objective = ''): string | undefined {
  const time = parseDuration(objective);
  return time.ok ? formatLimit(toSeconds(time.value)) : undefined;
}

function priceText(dollars: number | null): string {
  return dollars === null ? '' : `, $${formatExactNumber(dollars)} a month`;
}

function growthText({ compound, added }: Growth): string {
  const subject = added ? 'the load' : 'the load and the data';
  return [
    compound &&
      `${formatExactNumber(compound.factor)} times ${subject} in ${periodText(compound.days)}`,
    added && `${formatExactSize(added.bytes)} more data in ${periodText(added.days)}`,
  ]
    .filter(Boolean)
    .join(', and ');
}
