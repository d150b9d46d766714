/** The measurements that a profile is fitted to. All times are in microseconds. */
import { median, sum } from './samples.ts';
import { ACCOUNTS, randomAccount, type Scratch } from './scratch.ts';
import { CLOCK, clockOf, READ_CLOCK, type Session, type Statement } from './session.ts';

/** A batch fits into TCP's initial window, so that all of it reaches the server at once. */
const BATCH = 60;
/** Limits on rounds, which bound the WAL that a fast server writes. */
const STATEMENT_ROUNDS = 1000;
const FLUSH_ROUNDS = 2000;
const FLUSHES_PER_ROUND = 20;
const CONNECTIONS = 50;

const SQL = {
  select: 'SELECT abalance FROM pgbench_accounts WHERE aid = $1',
  update: 'UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = $1',
  insert: 'INSERT INTO pgbench_history VALUES (1, 1, $1, 1, CURRENT_TIMESTAMP)',
} as const;
type Verb = keyof typeof SQL;

export const BEGIN: Statement = { name: 'begin', text: 'BEGIN' };
export const COMMIT: Statement = { name: 'commit', text: 'COMMIT' };

/** Returns a prepared statement on a random account. */
export function prepared(verb: Verb): Statement {
  return { name: verb, text: SQL[verb], values: [randomAccount()] };
}

const simple = (verb: Verb): Statement => SQL[verb].replace('$1', String(randomAccount()));
const batch = (make: (index: number) => Statement): Statement[] =>
  Array.from({ length: BATCH }, (_, index) => make(index));

/** Updates and inserts run inside a transaction block, and everything else outside. */
const SERIES = {
  beginOrCommit: () => batch((index) => (index % 2 === 0 ? BEGIN : COMMIT)),
  select: () => batch(() => prepared('select')),
  simpleSelect: () => batch(() => simple('select')),
  update: () => batch(() => prepared('update')),
  simpleUpdate: () => batch(() => simple('update')),
  insert: () => batch(() => prepared('insert')),
  simpleInsert: () => batch(() => simple('insert')),
  committedInsert: () => batch(() => prepared('insert')),
} as const;
type Series = keyof typeof SERIES;
const IN_BLOCK: readonly Series[] = ['update', 'simpleUpdate', 'insert', 'simpleInsert'];

/** The server's time for one statement of each series, including its message. */
export type StatementTimes = Readonly<Record<Series, number>>;

/** Takes the series in turn, so that a slow spell affects all alike, and returns their medians. */
export async function measureStatements(
  scratch: Scratch,
  session: Session,
  seconds: number,
): Promise<StatementTimes> {
  const names = Object.keys(SERIES) as Series[];
  const samples = names.map((): number[] => []);
  await session.query('SET synchronous_commit = off');
  const round = async () => {
    for (const [index, name] of names.entries()) {
      const inBlock = IN_BLOCK.includes(name);
      if (inBlock) await session.query(BEGIN);
      // Reading the clock costs about as much as one more statement.
      samples[index]!.push((await session.time(SERIES[name]())) / (BATCH + 1));
      if (inBlock) await session.query(COMMIT);
    }
  };
  await scratch.repeat(seconds, round, STATEMENT_ROUNDS);
  await session.query('SET synchronous_commit = local');
  const medians = names.map((name, index) => [name, median(samples[index]!)]);
  return Object.fromEntries(medians) as StatementTimes;
}

/** The times of work that does not follow the cost of a single-row statement. */
export interface WorkTimes {
  /** One row of a sequential scan. */
  readonly scannedRow: number;
  /** Parsing and planning a join of `JOINED_TABLES` tables by their primary keys. */
  readonly plannedJoin: number;
}

export const JOINED_TABLES = 3;
const JOIN = `SELECT a.abalance, c.abalance FROM pgbench_accounts a
  JOIN pgbench_accounts b ON b.aid = a.bid JOIN pgbench_accounts c ON c.aid = b.bid
  WHERE a.aid = ${ACCOUNTS / 2}`;
/** `bid` has no index, so the table itself is read. */
const COUNT: Statement = { name: 'count', text: 'SELECT count(bid) FROM pgbench_accounts' };

/** Call before any update, while the table has no dead rows. */
export async function measureWork(
  scratch: Scratch,
  session: Session,
  seconds: number,
): Promise<WorkTimes> {
  const scans: number[] = [];
  const joins: number[] = [];
  await scratch.repeat(seconds, async () => {
    scans.push((await session.time([COUNT])) / ACCOUNTS);
    const planned = await session.time(batch(() => JOIN));
    const cached = await session.time(batch(() => ({ name: 'join', text: JOIN })));
    joins.push((planned - cached) / BATCH);
  });
  return { scannedRow: median(scans), plannedJoin: median(joins) };
}

/** Returns, for each of many commits, how much longer it took than an asynchronous commit. */
export async function measureFlushes(
  scratch: Scratch,
  session: Session,
  seconds: number,
): Promise<number[]> {
  const insert = { name: 'flush', text: `${SQL.insert} RETURNING ${CLOCK}`, values: [1] };
  const intervals = async (level: string) => {
    await session.query(`SET synchronous_commit = ${level}`);
    const inserts = Array.from({ length: FLUSHES_PER_ROUND + 2 }, () => insert);
    // The first commit also flushes the asynchronous ones before it.
    const times = (await session.pipeline(inserts)).slice(1).map(clockOf);
    return times.slice(1).map((time, index) => time - times[index]!);
  };
  const asynchronous: number[] = [];
  const flushed: number[] = [];
  const round = async () => {
    asynchronous.push(...(await intervals('off')));
    flushed.push(...(await intervals('local')));
  };
  await scratch.repeat(seconds, round, FLUSH_ROUNDS);
  const base = median(asynchronous);
  return flushed.map((time) => Math.max(0, time - base));
}

export interface RoundTrip {
  /** The median time that the client waits for a trivial statement. */
  readonly total: number;
  /** The client's own CPU time for it. */
  readonly client: number;
}

export async function measureRoundTrip(
  scratch: Scratch,
  session: Session,
  seconds: number,
): Promise<RoundTrip> {
  const totals: number[] = [];
  const client: number[] = [];
  await scratch.repeat(seconds, async () => {
    const before = process.cpuUsage();
    for (let index = 0; index < 10; index++) {
      const started = performance.now();
      await session.query({ name: 'ping', text: 'SELECT 1' });
      totals.push(1000 * (performance.now() - started));
    }
    const { user, system } = process.cpuUsage(before);
    client.push((user + system) / 10);
  });
  return { total: median(totals), client: median(client) };
}

export interface ConnectionTimes {
  /** From the last login message until the backend is ready, including one round trip. */
  readonly login: number;
  readonly loginIncludesFork: boolean;
  /** How much longer a backend's first query takes than its second. */
  readonly firstQuery: number;
}

export async function measureConnections(
  scratch: Scratch,
  seconds: number,
): Promise<ConnectionTimes> {
  const logins: number[] = [];
  const firstQueries: number[] = [];
  let loginIncludesFork = false;
  const round = async () => {
    const session = await scratch.connect();
    await session.query(READ_CLOCK);
    const first = await session.time([simple('select')]);
    firstQueries.push(Math.max(0, first - (await session.time([simple('select')]))));
    logins.push(session.loginMicroseconds);
    loginIncludesFork = session.loginIncludesFork;
    await scratch.disconnect(session);
  };
  await scratch.repeat(seconds, round, CONNECTIONS);
  return { login: median(logins), loginIncludesFork, firstQuery: median(firstQueries) };
}

export interface Parallelism {
  /** The best total rate of a CPU-bound loop, in multiples of one core's rate. */
  readonly speedup: number;
  /** Whether the rate still grew at the connection limit. */
  readonly isLowerBound: boolean;
}

/** Doubling the sessions must raise the total rate by this factor for the search to go on. */
const GROWTH = 1.15;
const SPINS_PER_LEVEL = 3;

/** Runs a CPU-bound loop in 1, 2, 4 ... sessions until the total rate stops growing. */
export async function measureParallelism(
  scratch: Scratch,
  first: Session,
  maxSessions: number,
  seconds: number,
): Promise<Parallelism> {
  await first.query(`
    CREATE FUNCTION spin(seconds float8, OUT rounds int, OUT median float8) LANGUAGE plpgsql AS $$
    DECLARE
      previous timestamptz := clock_timestamp();
      deadline timestamptz := previous + make_interval(secs => seconds);
      times float8[] := '{}';
      x int8 := 1;
    BEGIN
      WHILE previous < deadline LOOP
        FOR i IN 1..5000 LOOP x := (x * 31 + i) % 1000003; END LOOP;
        times := times || date_part('epoch', clock_timestamp() - previous);
        previous := clock_timestamp();
      END LOOP;
      SELECT count(*), percentile_disc(0.5) WITHIN GROUP (ORDER BY t) INTO rounds, median
        FROM unnest(times) t;
    END $$`);
  const spinSeconds = seconds / (SPINS_PER_LEVEL * (Math.ceil(Math.log2(maxSessions)) + 1) + 1);
  const spin = `SELECT rounds, median, ${CLOCK} FROM spin(${spinSeconds})`;
  // The median round ignores preemptions, so other load does not make one core look slow.
  const oneCore = 1 / Number((await first.query(spin))[0]!['median']);
  const sessions = [first];
  const rates: number[] = [];
  const spinAll = async () => {
    const results = await Promise.all(sessions.map((session) => session.query(spin)));
    // Sessions that wait for a core start late, so the rate is over the whole span.
    const ends = results.map(clockOf);
    const span = spinSeconds + (Math.max(...ends) - Math.min(...ends)) / 1e6;
    return sum(results.map((rows) => Number(rows[0]!['rounds']))) / span;
  };
  for (;;) {
    const spins: number[] = [];
    await scratch.repeat(Infinity, async () => void spins.push(await spinAll()), SPINS_PER_LEVEL);
    rates.push(Math.max(1, ...spins));
    const grows = rates.length === 1 || rates.at(-1)! > GROWTH * rates.at(-2)!;
    if (!grows || sessions.length === maxSessions) {
      for (const session of sessions.slice(1)) await scratch.disconnect(session);
      return { speedup: Math.max(...rates) / oneCore, isLowerBound: grows };
    }
    const wanted = Math.min(maxSessions, 2 * sessions.length);
    while (sessions.length < wanted) sessions.push(await scratch.connect());
  }
}
