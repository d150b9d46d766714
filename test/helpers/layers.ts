/** The import rules that `src/README.md` states. Each function returns one message per breach. */
import { dirname } from 'node:path';
import { importsOf, type SourceFile } from '../../scripts/shared/source.ts';

/** The folders of `src`, lowest first. A folder imports only from those before it. */
export const LAYERS = [
  ...['kernel', 'unmodelled', 'hardware', 'storage', 'postgres', 'replication', 'ha', 'routing'],
  ...['pooling', 'caching', 'serverless', 'sharding', 'faults', 'workload'],
  ...['platform', 'sql/parse', 'sql/script', 'sql/compile', 'sql/planner'],
  ...['measure', 'scenario', 'components', 'run', 'studies'],
  ...['import', 'calibrate', 'benchmark', 'testing'],
  ...['report', 'player', 'workers', 'serve', 'cli', 'site'],
];

export const upTo = (folder: string) => LAYERS.slice(0, LAYERS.indexOf(folder) + 1);

/** Returns `kernel` for `src/kernel/time.ts`, or null for a path outside the folders of `src`. */
export function folderOf(path: string): string | null {
  return /^src\/((?:sql\/)?[^/]+)\//.exec(path)?.[1] ?? null;
}

export function upwardImports(files: readonly SourceFile[]): string[] {
  return files.flatMap((file) => {
    const from = folderOf(file.path);
    if (from === null) return [];
    if (!LAYERS.includes(from)) return [`${file.path}: the folder ${from} is not in LAYERS`];
    return importsOf(file)
      .filter((target) => target.startsWith('src/') && !upTo(from).includes(folderOf(target)!))
      .map((target) => `${file.path} imports ${target}, which is above ${from}`);
  });
}

/** The libraries that also run in a browser. */
const PORTABLE = ['immer', 'libpg-query', 're2js', 'seedrandom', 'yaml', 'zod'];
const NEEDS_NODE = ['platform', 'sql/planner'];

/** Finds the imports that would keep a study from running in a browser. */
export function nodeImports(files: readonly SourceFile[]): string[] {
  const portable = upTo('studies').filter((folder) => !NEEDS_NODE.includes(folder));
  return files
    .filter(({ path }) => portable.includes(folderOf(path)!))
    .flatMap((file) =>
      importsOf(file)
        .filter((target) =>
          target.startsWith('src/')
            ? NEEDS_NODE.includes(folderOf(target)!)
            : !PORTABLE.includes(target.split('/')[0]),
        )
        .map((target) => `${file.path} imports ${target}, which needs Node`),
    );
}

/** Returns each set of files that all import one another, directly or not. Types count. */
export function importCycles(files: readonly SourceFile[]): string[][] {
  return cyclesIn(new Map(files.map((file) => [file.path, importsOf(file)])));
}

/** Like `importCycles`, for the folders of these files. A subfolder is a folder of its own. */
export function folderCycles(files: readonly SourceFile[]): string[][] {
  const folders = [...Map.groupBy(files, ({ path }) => dirname(path))].map(([folder, own]) => {
    const imported = own.flatMap(importsOf).map(dirname);
    return [folder, imported.filter((each) => each !== folder)] as const;
  });
  return cyclesIn(new Map(folders));
}

function cyclesIn(imports: ReadonlyMap<string, readonly string[]>): string[][] {
  const reach = new Map(
    [...imports.keys()].map((path) => {
      const reached = new Set(imports.get(path));
      for (const each of reached) for (const next of imports.get(each) ?? []) reached.add(next);
      return [path, reached];
    }),
  );
  return [...reach].flatMap(([path, reached]) => {
    const cycle = [...reached].filter((other) => reach.get(other)?.has(path)).sort();
    return cycle[0] === path ? [cycle] : [];
  });
}
