/**
 * Loading drops no key in silence: two valid values load as different runs, or a warning names the
 * key. This covers designs, and the keys that are not for the model. That the model reads the
 * others is the law of `key-reads.weekly.test.ts`.
 */
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Values } from '../../src/components/wiring/values.ts';
import { POSTGRES_VERSIONS } from '../../src/postgres/guc/settings.ts';
import { formatProblem, loadScenario, type Run } from '../../src/run/index.ts';
import { describedSettings } from '../../src/scenario/described-settings.ts';
import {
  fileWith,
  isForModel,
  SAMPLED_KEYS,
  samplesOfSetting,
  stepsOf,
  wordsIn,
} from './key-samples.ts';

const PLAIN = parse(`
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
hardware: {db: {}}
servers: {pg1: {}, pg2: {standby_of: pg1}, pg3: {standby_of: pg1}}
workload: {clients: {app: {}}}
`);

/** A file, and the entry of its section whose key is tried. */
interface Base {
  readonly name: string;
  readonly file: Values;
  readonly entry?: string;
}

const { servers: _, ...WITHOUT_SERVERS } = PLAIN;
const designed = (design: string): Base => ({ name: design, file: { design, ...WITHOUT_SERVERS } });

/** The designs that write or read a section. All other sections are tried beside `patroni`. */
const DESIGNS: Record<string, string[]> = {
  hardware: ['patroni', 'rds', 'aurora'],
  network: ['patroni+two-sites', 'cloud-sql'],
  backup: ['single+backup', 'rds+remote-backup'],
  workload: ['patroni+pooler'],
  on_call: ['single+replica'],
  cloudnative_pg: ['cloudnative-pg+sync'],
  rds: ['rds-cluster'],
  aurora: ['aurora-serverless', 'aurora-global'],
  cloud_sql: ['cloud-sql'],
  alloydb: ['alloydb'],
  azure_flexible: ['azure'],
  pgbouncer: ['patroni+pooler'],
  dns: ['two-regions'],
  citus: ['citus'],
  neon: ['neon'],
  supervisor: ['patroni', 'cloudnative-pg'],
  pg_auto_failover: ['single'],
  repmgr: ['single'],
  orchestrator: ['single'],
};

function basesFor(path: string): Base[] {
  const plain = { name: 'no design', file: PLAIN };
  const [section] = stepsOf(path);
  if (section !== 'servers') return [plain, ...(DESIGNS[section] ?? ['patroni']).map(designed)];
  const added = { ...designed('patroni').file, servers: { pg4: { standby_of: 'pg1' } } };
  return [
    ...[plain, designed('patroni'), designed('aurora')].flatMap((base) =>
      ['pg1', 'pg2'].map((entry) => ({ ...base, entry, name: `${entry} of ${base.name}` })),
    ),
    { name: 'an added server', file: added, entry: 'pg4' },
    { name: 'a replaced topology', file: { design: 'patroni', ...PLAIN } },
  ];
}

/** Returns what a run is made of. `other` only repeats sections as they were written. */
function essenceOf({ scenario, variant, name, title, observe, expect }: Run) {
  return { scenario: { ...scenario, other: null }, variant, name, title, observe, expect };
}

/** Whether a warning is at the key or at a map around it, or has one of those in its text. */
function names({ code, what, why }: Run['warnings'][number], steps: readonly unknown[]): boolean {
  if (code !== 'ignored-key' && code !== 'adjusted-value') return false;
  const paths = steps.map((_, i) => steps.slice(0, i + 1).join('.'));
  const words = ` ${why.replace(/[,;`]/g, ' ')} `;
  if (what === 'design') return paths.some((path) => words.includes(` ${path} `));
  return paths.includes(what) || words.includes(` ${steps.at(-1)} `);
}

/** Two values may both lie beyond a cap, so a third is tried. */
const MOST_VALUES = 3;

/** The outcome is `refused` if no two values are valid. */
function tryValues(values: unknown[], fileOf: (value: unknown) => Values, steps: unknown[]) {
  const valid: { value: unknown; runs: unknown }[] = [];
  const queue = [...values];
  let why = '';
  for (const value of queue) {
    // A name means the same as a list of only that name.
    if (valid.some((each) => isDeepStrictEqual([each.value].flat(), [value].flat()))) continue;
    const loaded = loadScenario(fileOf(value));
    if (!loaded.ok) {
      if (why === '') queue.splice(queue.indexOf(value) + 1, 0, ...wordsIn(loaded.problems[0]));
      why ||= formatProblem(loaded.problems[0]);
      continue;
    }
    const warning = loaded.warnings.find((each) => names(each, steps));
    if (warning) return { outcome: 'named', why: formatProblem(warning) };
    const runs = loaded.runs.map(essenceOf);
    if (valid.length > 0 && !isDeepStrictEqual(runs, valid[0].runs))
      return { outcome: 'effect', pair: [valid[0].value, value] };
    if (valid.push({ value, runs }) === MOST_VALUES) break;
  }
  return { outcome: valid.length > 1 ? 'dropped' : 'refused', why };
}

function trialsOf(path: string, samples: unknown[], bases: Base[]) {
  let values = samples;
  return bases.map(({ name, file, entry }) => {
    const trial = tryValues(values, fileWith(file, path, entry), stepsOf(path, entry));
    // The other bases start with the values that have shown an effect.
    if (trial.pair && values === samples)
      values = [...new Set([...trial.pair, ...samples])].slice(0, MOST_VALUES);
    return { name, ...trial };
  });
}

function drops(path: string, trials: ReturnType<typeof trialsOf>): string[] {
  return trials.flatMap(({ name, outcome }) => (outcome === 'dropped' ? `${path} (${name})` : []));
}

/**
 * Returns the ways in which a key breaks the law. An error does not show that it holds, nor
 * does a warning about a whole section.
 */
function breaches(path: string, samples: unknown[], bases: Base[]): string[] {
  const trials = trialsOf(path, samples, bases);
  const isShown = ({ outcome, why }) =>
    outcome === 'effect' || (outcome === 'named' && why.includes(stepsOf(path).at(-1)));
  return trials.some(isShown) ? drops(path, trials) : [`${path}: ${trials[0].why}`];
}

const SECTIONS = [...new Set(SAMPLED_KEYS.map(({ path }) => stepsOf(path)[0]))];

test('the same file loads as the same run, so a difference comes from the key', () => {
  for (const { file } of ['servers', 'hardware'].flatMap(basesFor)) {
    const [one, other] = [file, file].map((each) => loadScenario(each).runs.map(essenceOf));
    expect(isDeepStrictEqual(one, other)).toBe(true);
  }
});

test.each(SECTIONS)('no key of %s is dropped without a message', (section) => {
  const keys = SAMPLED_KEYS.filter(({ path }) => stepsOf(path)[0] === section);
  const found = keys.flatMap((key) => {
    const { path, samples, isIgnored } = key;
    const bases = basesFor(path);
    if (!isForModel(key)) return breaches(path, samples, bases.slice(0, isIgnored ? 1 : undefined));
    const others = bases.filter(({ file, entry }) => file !== PLAIN || entry === 'pg1');
    return drops(path, trialsOf(path, samples, others));
  });
  expect(found).toEqual([]);
});

test('no setting of PostgreSQL is dropped without a message', () => {
  const found = describedSettings().flatMap(({ fact, isModelled }) => {
    const [path, samples] = [`postgresql.${fact.name}`, samplesOfSetting(fact)];
    const postgresql = { version: Math.min(fact.until, ...POSTGRES_VERSIONS.slice(-1)) };
    const inVersion = (base: Base): Base => ({ ...base, file: { ...base.file, postgresql } });
    if (!isModelled)
      return breaches(path, samples, [inVersion({ name: 'no design', file: PLAIN })]);
    const bases = ['patroni+pooler+backup', 'rds'].map(designed).map(inVersion);
    return drops(path, trialsOf(path, samples, bases));
  });
  expect(found).toEqual([]);
});
