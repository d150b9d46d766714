/** The bundled scenarios by topic, for `pgherd list` and the reference. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join, relative } from 'node:path';
import { parse } from 'yaml';
import { isFolder } from '../platform/paths.ts';
import { readRegularFile } from '../platform/text-file.ts';
import { type Entry, type Group, type Listing, sentence } from '../report/reference/listing.ts';

/** The scenarios that a new user should run first. */
export const FIRST_SCENARIOS: readonly string[] = [
  'failover-loss',
  'recovery-conflict',
  'split-brain',
  'fan-out',
];

/** The advice that costs most if it is wrong, by claim id. `pgherd claims` shows it first. */
export const NOTABLE_CLAIMS: readonly string[] = [
  'D145-frozen',
  'D140',
  'D13',
  'D129-busy-server',
  'D131-upgrade',
  'D201',
  'D251-long-lag',
  'D167',
  'D183-safe',
  'D175',
  'D63-default',
  'D120',
];

/**
 * In the scenarios' folder: seconds on one core by name, as `npm run generate:scenarios` measured
 * them.
 */
export const RUN_TIMES_FILE = 'run-times.json';

/** The titles of the folders, in the order in which they are listed. */
const TOPICS: Readonly<Record<string, string>> = {
  failover: 'Failover and high availability',
  replication: 'Replication',
  server: 'A single server',
  pooling: 'Connection pooling',
  caching: 'Caching',
  partitions: 'Partitioning',
  storage: 'Storage and managed services',
  sharding: 'Sharding and multi-primary',
  sizing: 'Sizing and scaling',
  routing: 'Routing reads and writes',
  course: 'Small scenarios of the course (pgherd play)',
  sessions: 'SQL sessions, step by step',
  labs: 'Lab exercises',
};

export interface ScenarioListing extends Listing {
  /** `topic` is the name of the group's folder. */
  readonly groups: readonly (Group & { readonly topic: string })[];
}

/** One group for each folder. Scenarios that are in no subfolder have an empty group title. */
export function scenarioListing(folder: string): ScenarioListing {
  const topics = new Map<string, Entry[]>(Object.keys(TOPICS).map((topic) => [topic, []]));
  for (const [name, file] of bundledScenarios(folder)) {
    const text = readRegularFile(file);
    const topic = relative(folder, dirname(file));
    const entry = { name, values: [], description: valueIn(text, 'title') };
    topics.set(topic, [
      ...(topics.get(topic) ?? []),
      { ...entry, keywords: [topic, blockIn(text, 'lesson')].join(' ') },
    ]);
  }
  const isFirst = ({ name }: Entry) => FIRST_SCENARIOS.includes(name);
  const groups = [...topics].map(([topic, entries]) => ({
    topic,
    title: TOPICS[topic] ?? sentence(topic).slice(0, -1),
    entries: [...entries.filter(isFirst), ...entries.filter((entry) => !isFirst(entry))],
  }));
  return {
    noun: 'bundled scenario',
    columns: [],
    groups: groups.filter((group) => group.entries.length > 0),
    notes: [],
  };
}

/** Returns no times if the file is missing or damaged, because they are only a hint. */
export function runTimes(folder: string): Map<string, number> {
  try {
    const times = Object.entries(JSON.parse(readFileSync(join(folder, RUN_TIMES_FILE), 'utf8')));
    return new Map(times.filter((each): each is [string, number] => typeof each[1] === 'number'));
  } catch {
    return new Map();
  }
}

/** The text of a top-level key with its value. Loading every scenario would take seconds. */
function blockIn(text: string, key: string): string {
  return new RegExp(`^${key}:.*(\\n+[ \\t]+.*)*`, 'm').exec(text)?.[0] ?? '';
}

function valueIn(text: string, key: string): string {
  return String(parse(blockIn(text, key))?.[key] ?? '').trim();
}

/** The bundled scenarios: path by name, in order of name. */
export function bundledScenarios(folder: string): Map<string, string> {
  const paths = isFolder(folder)
    ? readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
        /\.ya?ml$/.test(path),
      )
    : [];
  const named = paths.map((path): [string, string] => [
    basename(path, extname(path)),
    join(folder, path),
  ]);
  return new Map(named.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)));
}
