/** Writes `measured.json` from a real server: `node test/postgres/planning-times/record.ts`. */
import { writeFileSync } from 'node:fs';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { FIRST_USES, NAMES, SCHEMA, SHAPES, SIDES } from './statements.ts';

const ROUNDS = 31;

const real = await RealPostgres.start({ fsync: 'off', autovacuum: 'off' });

function fill(name: string): string {
  const values = (name === 'facts' ? SIDES : [0]).map(() => '1 + (random() * 4999)::int');
  return `INSERT INTO ${name} SELECT g, ${values} FROM generate_series(1, 5000) g;`;
}

/** Plans the statements in one new session, and returns each one's planning time. */
function timesOf(statements: readonly string[]): number[] {
  const output = real.sql('postgres', statements.map((q) => `EXPLAIN (SUMMARY) ${q};`).join('\n'));
  return [...output.matchAll(/Planning Time: ([\d.]+) ms/g)].map(([, ms]) => Number(ms));
}

/** Returns each statement's least time in one session, as a multiple of the first one's. */
function warmRatios(texts: readonly string[]): number[] {
  const times = timesOf(Array.from({ length: ROUNDS }, () => texts).flat());
  const least = texts.map((_, at) => Math.min(...times.filter((_, i) => i % texts.length === at)));
  return least.map((each) => each / least[0]!);
}

/**
 * Returns the median ratio of each statement's time in a new session to the first one's. The host's
 * speed changes from second to second, so only times from the same round are compared.
 */
function coldRatios(texts: readonly string[]): number[] {
  const rounds = Array.from({ length: ROUNDS }, () => texts.map((sql) => timesOf([sql])[0]!));
  return texts.map(
    (_, at) => rounds.map((times) => times[at]! / times[0]!).sort((a, b) => a - b)[ROUNDS >> 1]!,
  );
}

function byName(statements: Record<string, string>, ratiosOf: typeof warmRatios) {
  const ratios = ratiosOf(Object.values(statements));
  const entries = Object.keys(statements).map((name, at) => [name, Number(ratios[at]!.toFixed(2))]);
  return Object.fromEntries(entries);
}

try {
  real.sql('postgres', `${SCHEMA} ${NAMES.map(fill).join('')} VACUUM ANALYZE;`);
  const measured = {
    date: new Date().toISOString().slice(0, 10),
    version: real.sql('postgres', 'SHOW server_version').split(' ')[0],
    shapes: byName(SHAPES, warmRatios),
    firstUses: byName(FIRST_USES, coldRatios),
  };
  writeFileSync(
    new URL('measured.json', import.meta.url),
    `${JSON.stringify(measured, null, 2)}\n`,
  );
} finally {
  real.stop();
}
