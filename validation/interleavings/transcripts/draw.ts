/** Draws the steps of a seed, from the creation of a small table to a last look at its rows. */
import { Random } from '../../../src/kernel/random.ts';
import { LEVELS, mergeScripts, pickChoice, STANDBY_LEVELS } from '../choices.ts';
import { REPLAY, STANDBY, type Step } from '../interleaving.ts';
import { expandRules } from './statements.ts';
import { OPERATOR, type Script } from './transcript.ts';

/** The rules of `statements.ts` in each family's transactions. */
const FAMILIES = {
  predicates: ['select', 'write'],
  serializable: ['select', 'aggregate', 'write', 'write'],
  upserts: ['select', 'write', 'upsert', 'upsert'],
  locks: ['lock', 'lock', 'lock', 'write', 'write', 'changeKey'],
  constraints: ['select', 'write', 'write', 'insert', 'upsert', 'changeKey'],
  children: ['child', 'child', 'child', 'write', 'delete', 'changeKey'],
  savepoints: ['select', 'write', 'write', 'lock'],
  cursors: ['fetch', 'fetch', 'write'],
  vacuum: ['versions', 'write'],
  ddl: ['select', 'write', 'ddl'],
  standby: ['write', 'write', 'write', 'write', 'exclusive'],
  paused: ['write', 'write', 'write', 'write', 'exclusive'],
  promotion: ['select', 'write', 'write'],
} as const;

type Family = keyof typeof FAMILIES;

const NAMES = Object.keys(FAMILIES) as Family[];
/** A promotion needs a new standby, so it has half as many turns as the other families. */
const TURNS = [...NAMES, ...NAMES.filter((name) => name !== 'promotion')];
const WITH_STANDBY: readonly Family[] = ['standby', 'paused', 'promotion'];
const PAUSE = 'SELECT pg_wal_replay_pause()';
const READ_ALL = 'SELECT * FROM t ORDER BY id';

export function drawScript(seed: number): Script {
  const family = TURNS[seed % TURNS.length]!;
  const random = new Random(`transcript ${seed}`);
  const hasStandby = WITH_STANDBY.includes(family);
  const steps = [
    ...listSetup(family).map((sql) => ({ session: 'a', sql })),
    ...(hasStandby ? drawWithStandby(random, family) : drawOnPrimary(random, family)),
    { session: 'a', sql: READ_ALL },
  ];
  if (hasStandby) steps.push({ session: STANDBY, sql: READ_ALL });
  if (family === 'children') steps.push({ session: 'a', sql: 'SELECT * FROM child' });
  return {
    name: `${family}-${seed}`,
    steps: steps.map(({ session, sql }) => ({ session, sql: expandRules(random, sql) })),
  };
}

function listSetup(family: Family): string[] {
  const constraint = family === 'constraints' ? ' <constraint>' : '';
  const setup = [
    `CREATE TABLE t (id int PRIMARY KEY, v int${constraint}, k text)`,
    "INSERT INTO t VALUES (1, 10, 'x'), (2, 20, 'x'), (3, 30, NULL)",
  ];
  if (family !== 'children') return setup;
  return [
    ...setup,
    'CREATE TABLE child (id serial PRIMARY KEY, parent int REFERENCES t<reference>)',
    'INSERT INTO child (parent) VALUES (2)',
  ];
}

function drawOnPrimary(random: Random, family: Family): Step[] {
  const levels = family === 'serializable' ? ['SERIALIZABLE'] : drawLevels(random);
  const scripts = new Map<string, string[]>();
  for (const session of pickChoice(random, ['ab', 'abc'])) {
    const body = drawBody(random, FAMILIES[family]);
    if (family === 'cursors') body.unshift('<declare>');
    if (family === 'savepoints') addSavepoint(random, body);
    const script = drawBlock(random, levels, body);
    if (random.chance(0.4)) script.push(pickChoice(random, ['<select>', '<write>']));
    scripts.set(session, script);
  }
  if (family === 'vacuum') scripts.set('c', ['<write>', '<vacuum>', '<write>', '<versions>']);
  return mergeScripts(random, scripts);
}

function drawWithStandby(random: Random, family: Family): Step[] {
  const reads = drawBlock(random, STANDBY_LEVELS, drawBody(random, ['select']));
  const scripts = new Map([
    ['a', drawBlock(random, LEVELS, drawBody(random, FAMILIES[family]))],
    ['b', ['<write>', 'VACUUM t', '<write>']],
    [STANDBY, [...reads, pickChoice(random, ['<select>', '<versions>', '<write>'])]],
  ]);
  if (family === 'paused') {
    scripts.set(REPLAY, [
      PAUSE,
      'SELECT pg_is_wal_replay_paused()',
      'SELECT pg_wal_replay_resume()',
    ]);
  }
  const steps = mergeScripts(random, scripts);
  if (family === 'promotion') addPromotion(random, steps);
  return steps;
}

/** Promotes a standby that is up to date, paused or cut off, and then writes on both servers. */
function addPromotion(random: Random, steps: Step[]): void {
  const promotedAt = random.integer(4, steps.length);
  steps.splice(promotedAt, 0, { session: OPERATOR, sql: 'promote' });
  const earlier = pickChoice(random, [
    { session: OPERATOR, sql: 'partition' },
    { session: REPLAY, sql: PAUSE },
    { session: REPLAY, sql: 'SELECT pg_is_in_recovery()' },
  ]);
  steps.splice(random.integer(0, promotedAt - 2), 0, earlier);
  for (const session of [STANDBY, 'a', STANDBY]) steps.push({ session, sql: '<write>' });
}

function addSavepoint(random: Random, body: string[]): void {
  const first = random.integer(0, body.length - 1);
  body.splice(random.integer(first + 1, body.length), 0, '<leave>');
  body.splice(first, 0, 'SAVEPOINT p');
}

function drawLevels(random: Random): string[] {
  const levels = [...LEVELS, 'READ UNCOMMITTED'];
  return random.chance(0.5) ? [pickChoice(random, LEVELS)] : levels;
}

function drawBody(random: Random, rules: readonly string[]): string[] {
  return Array.from({ length: random.integer(2, 3) }, () => `<${pickChoice(random, rules)}>`);
}

function drawBlock(random: Random, levels: readonly string[], body: readonly string[]): string[] {
  return [`BEGIN ISOLATION LEVEL ${pickChoice(random, levels)}`, ...body, '<end>'];
}
