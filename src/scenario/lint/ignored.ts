/** Warns of keys that the schema accepts and the simulation does not use. */
import type { Declared } from '../../measure/uncertainty/gaps.ts';
import type { Path, WarningFinding } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';

/** Dotted paths, in which `*` stands for any name, each with its warning. */
type Ignored = Readonly<Record<string, string>>;

/** Warns of the options of pgbench's tables that are not modelled. */
export function ignoredPgbenchKeys(file: ScenarioFile): WarningFinding[] {
  const why = 'has no effect in the model; to simulate foreign keys, use workload.schema';
  const checksKeys = Boolean(file.workload.pgbench?.foreign_keys);
  return [
    ...ignoredKeys(file, checksKeys ? 'work' : 'none', { 'workload.pgbench.foreign_keys': why }),
    ...ignoredKeys(file, 'none', {
      'workload.pgbench.partition_method': 'has no effect without partitions',
    }),
  ];
}

/** The keys that are ignored unless the tables are sharded. */
export const UNSHARDED = {
  'workload.distribute': 'has no effect without a section that shards the tables',
};

/** Returns a warning for each ignored key. The tools' lists of unused settings warn elsewhere. */
export function ignoredKeys(file: ScenarioFile, gap: Declared, ignored: Ignored): WarningFinding[] {
  return Object.entries(ignored).flatMap(([pattern, why]) =>
    pathsIn(file, pattern.split('.')).map((path) => ({
      code: 'ignored-key',
      gap,
      path,
      why,
      atKey: true,
    })),
  );
}

function pathsIn(node: unknown, [step, ...rest]: readonly string[]): Path[] {
  if (step === undefined) return node === undefined ? [] : [[]];
  if (typeof node !== 'object' || node === null) return [];
  return Object.entries(node)
    .filter(([key]) => step === '*' || key === step)
    .flatMap(([key, child]) => pathsIn(child, rest).map((path) => [key, ...path]));
}
