/** Reads the question of a comparison from a scenario file, and writes the options as one. */

import { entriesAt, type Values } from '../../../components/wiring/values.ts';
import { kindOf } from '../../../components/workloads/catalog.ts';
import { isMap } from '../../../scenario/expand/expansion.ts';
import type { Path } from '../../../scenario/problem.ts';
import { type CompareSection, compareSection } from '../../../scenario/schema/compare.ts';
import { writeShare, writeSize } from '../../../scenario/units.ts';
import type { Run } from '../../../scenario/variants.ts';
import { rateText } from '../../baseline/load.ts';
import { DEFAULT_APPLICATION, INPUTS, type Input } from '../question.ts';
import { type Inputs, type InputTexts, survivalKeys } from './inputs.ts';

/** A text of a file, and where it is written. */
export interface FileInput {
  readonly text: string;
  readonly path: Path;
}

export type FileInputs = { readonly [Key in Input]?: FileInput };

/** The keys of a built-in client group, by the input that each stands for. */
const OF_THE_GROUP = {
  workload: 'builtin',
  load: 'rate',
  data: 'data',
  reads: 'reads',
  workingSet: 'working_set',
  cpuTime: 'weight',
} as const;
/** The inputs that have their keys in other sections. */
const ELSEWHERE = {
  commit: ['commitment'],
  survive: ['drill', 'survive', 'loss'],
  rto: ['drill', 'survive', 'rto'],
  rpo: ['drill', 'survive', 'rpo'],
} as const;
/** The sections that a file of only an application may have, and that apply to every design. */
const PASSED_ON = ['slo', 'drill', 'backup', 'prices', 'size', 'seed', 'postgresql', 'accept_gaps'];
/** A comparison runs a constant load for as long as it needs, whatever these keys say. */
const WITHOUT_EFFECT = ['name', 'title', 'duration', 'warmup'];

/** Returns the `compare` section; null if there is none. */
export function compareSectionOf({ written }: Pick<Run, 'written'>): CompareSection | null {
  return 'compare' in written ? compareSection.parse(written['compare']) : null;
}

/** Returns the key of `compare` for an input: `mean_load` for `meanLoad`. */
export function keyOf(input: string): string {
  return input.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** Returns the inputs in the `compare` section. */
export function inputsIn(run: Pick<Run, 'written'>): FileInputs {
  const section: Values = compareSectionOf(run) ?? {};
  return withTexts(
    INPUTS.map((input) => [input, ['compare', keyOf(input)], section[keyOf(input)]]),
  );
}

/** A file that describes only what the options can: one built-in workload at a constant rate. */
export interface ApplicationFile {
  readonly inputs: FileInputs;
  /** Its other keys, as `--set` takes them. */
  readonly set: readonly string[];
}

/** Returns a file's question as options; null if it has servers, clients or SQL of its own. */
export function applicationIn(run: Pick<Run, 'written'>): ApplicationFile | null {
  const { written } = run;
  const { workload, servers = {}, network, compare, commitment, ...others } = written;
  const [only, ...moreGroups] = entriesAt(written, 'workload', 'clients');
  const [zone, ...moreZones] = Object.entries(keysOf(keysOf(network)['zones']));
  if (only === undefined || moreGroups.length + moreZones.length > 0) return null;
  const [name, { zone: _, ...group }] = only;
  const hasOnly = (map: unknown, keys: readonly string[]): boolean =>
    Object.keys(keysOf(map)).every((key) => keys.includes(key));
  const isPlain =
    'builtin' in group &&
    !isMap(group['rate']) &&
    hasOnly(group, Object.values(OF_THE_GROUP)) &&
    hasOnly(workload, ['clients']) &&
    hasOnly(network, ['zones']) &&
    hasOnly(others, [...PASSED_ON, ...WITHOUT_EFFECT]) &&
    !('hardware' in keysOf(others['size'])) &&
    // The typical application has no folder, and its only group is `app`.
    typeof others['postgresql'] !== 'string' &&
    !('file' in keysOf(others['postgresql'])) &&
    (name === 'app' || !JSON.stringify(others).includes(`clients.${name}`)) &&
    Object.values(keysOf(servers)).every((each, i) => i === 0 && hasOnly(each, []));
  if (!isPlain) return null;

  const at = (path: Path): unknown => path.reduce<unknown>((map, key) => keysOf(map)[key], written);
  const paths: [string, Path][] = [
    ...Object.entries(OF_THE_GROUP).map(([input, key]): [string, Path] => [
      input,
      ['workload', 'clients', name, key],
    ]),
    ...Object.entries(ELSEWHERE),
    ...(zone ? [['region', ['network', 'zones', zone[0]]] as [string, Path]] : []),
  ];
  const inputs = {
    ...withTexts(paths.map(([input, to]) => [input, to, at(to)])),
    ...inputsIn(run),
  };
  const { survive: __, ...drill } = keysOf(others['drill']);
  const rest: Values = { ...others, drill };
  const set = PASSED_ON.flatMap((key) => {
    const value = rest[key];
    const entries = isMap(value)
      ? Object.entries(value).map(([inner, each]) => [`${key}.${inner}`, each])
      : [[key, value]];
    return entries.flatMap(([path, to]) =>
      to === undefined ? [] : `${path}=${JSON.stringify(to)}`,
    );
  });
  return { inputs, set };
}

function keysOf(value: unknown): Values {
  return isMap(value) ? value : {};
}

function withTexts(entries: readonly (readonly [string, Path, unknown])[]): FileInputs {
  return Object.fromEntries(
    entries.flatMap(([input, path, value]) =>
      value === undefined ? [] : [[input, { text: String(value), path }]],
    ),
  );
}

/** The options of a comparison that are not among its inputs. */
export interface Requirements
  extends Pick<CompareSection, 'designs' | 'backups' | 'availability' | 'set'> {
  readonly slo?: readonly string[] | undefined;
  readonly seed?: number | undefined;
}

/** Returns the file that asks the same question as the options. */
export function questionFile(texts: InputTexts, inputs: Inputs, others: Requirements): Values {
  const { slo, seed, ...ofSection } = others;
  const { workload = DEFAULT_APPLICATION.workload, data = DEFAULT_APPLICATION.dataBytes } = inputs;
  const { reads, workingSet, cpuTime, cpu, growth, commit } = inputs;
  const load = inputs.load ?? (cpu === undefined ? kindOf({ workload }).load : undefined);
  const app = {
    builtin: workload,
    rate: load && rateText(load),
    data: writeSize(data),
    reads: reads === undefined ? undefined : writeShare(reads, 12),
    working_set:
      workingSet &&
      ('share' in workingSet ? writeShare(workingSet.share, 12) : writeSize(workingSet.amount)),
    weight: typeof cpuTime === 'number' ? `${cpuTime * 1000}ms` : cpuTime,
  };
  const inSection = INPUTS.filter((input) => !(input in OF_THE_GROUP || input in ELSEWHERE));
  const survive = survivalKeys(inputs);
  const file = {
    seed,
    commitment: commit,
    compare: {
      ...Object.fromEntries(inSection.map((input) => [keyOf(input), texts[input]])),
      ...ofSection,
    },
    drill: Object.keys(survive).length > 0 ? { survive } : undefined,
    size: growth ? undefined : { growth_days: 0 },
    workload: { clients: { app } },
    slo,
  };
  return JSON.parse(JSON.stringify(file));
}
