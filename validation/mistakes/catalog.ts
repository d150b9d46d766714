/** Reads the sound clusters and their mistakes. README.md describes the files. */
import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { LoadOptions } from '../../src/run/load.ts';
import type { PlainFault } from '../../src/run/reschedule.ts';
import { AGENTS } from './agents.ts';

export interface Configuration {
  /** `CLUSTER` for a sound cluster, and `CLUSTER/MISTAKE` for a broken one. */
  readonly name: string;
  /** The options with which to load `BASE`. */
  readonly options: LoadOptions & { readonly set: readonly string[] };
}

interface Harm {
  /** The name of an invariant, or the text of a check of `hunt.slo`. */
  readonly violates: string;
  readonly proof: readonly PlainFault[];
}

export interface Mistake extends Configuration, Harm {
  readonly parent: Configuration;
}

interface Change {
  readonly set?: Readonly<Record<string, unknown>>;
  readonly agent?: string;
}

interface Entry extends Change {
  readonly like?: string;
  readonly mistakes?: Readonly<Record<string, Change & Harm>>;
}

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

export const BASE: string = read('base.yaml');

const ENTRIES: ReadonlyMap<string, Entry> = new Map(
  readdirSync(new URL('clusters', import.meta.url))
    .sort()
    .flatMap((file) => Object.entries<Entry>(parse(read(`clusters/${file}`)))),
);

export function derive(name: string, parent: Configuration | null, change: Change): Configuration {
  const own = Object.entries(change.set ?? {}).map(([key, to]) => `${key}=${JSON.stringify(to)}`);
  const set = [...(parent?.options.set ?? []), ...own];
  const code = change.agent ? { agents: { default: AGENTS[change.agent]! } } : {};
  return { name, options: { ...parent?.options, ...code, set } };
}

function soundCluster(name: string): Configuration {
  const entry = ENTRIES.get(name)!;
  return derive(name, entry.like ? soundCluster(entry.like) : null, entry);
}

export const SOUND: readonly Configuration[] = [...ENTRIES.keys()].map(soundCluster);

export const MISTAKES: readonly Mistake[] = SOUND.flatMap((parent) =>
  Object.entries(ENTRIES.get(parent.name)!.mistakes ?? {}).map(([name, entry]) => {
    const { violates, proof } = entry;
    return { ...derive(`${parent.name}/${name}`, parent, entry), parent, violates, proof };
  }),
);
