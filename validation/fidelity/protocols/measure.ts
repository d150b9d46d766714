/**
 * Measures each shape in each protocol, and a lone client's round trip, and replaces the stored
 * measurement of the server's major version. It needs Linux and two idle cores for five minutes.
 */
import { appendFileSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { refuseDuringRelease, today } from '../../../scripts/shared/measuring.ts';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { CLIENT_CORE, SERVER_CORE } from '../twin/server.ts';
import { DATA, PGBENCH, PROTOCOLS, type Protocol, SCHEMA, SHAPES } from './shapes.ts';
import {
  MEASUREMENT_FILE,
  type Measurement,
  PLACEMENTS,
  type Placement,
  storedMeasurements,
  type Timing,
} from './stored.ts';

const ROUNDS = 7;
/** A run is this long after its warm-up, which takes half as long again. */
const RUN_MICROSECONDS = 150_000;
/** The first run of each script finds its speed with this many executions. */
const TRIAL_EXECUTIONS = 300;
const DATABASE = 'postgres';

const SETTINGS = {
  unix_socket_directories: tmpdir(),
  shared_buffers: '512MB',
  synchronous_commit: 'off',
  full_page_writes: 'off',
  max_wal_size: '8GB',
  autovacuum: 'off',
};

/** The backend reads its own CPU time, so connecting and the warm-up are not counted. */
const MARK = `INSERT INTO marks VALUES
  (split_part(pg_read_file('/proc/self/schedstat', 0, 99), ' ', 1)::bigint, clock_timestamp());`;
const TAKE_MARKS = `WITH taken AS (DELETE FROM marks RETURNING *)
  SELECT (max(cpu) - min(cpu)) / 1e3, 1e6 * extract(epoch FROM max(at) - min(at)) FROM taken`;

interface Run {
  readonly script: string;
  readonly protocol: Protocol;
  readonly placement: Placement;
}

function time(server: RealPostgres, run: Run, executions: number): Timing {
  const warmUp = Math.ceil(executions / 2);
  const last = warmUp + executions;
  const isDue = `:done = ${warmUp} or :done = ${last}`;
  const marking = `\\set done :done + 1\n\\if ${isDue}\n${MARK}\n\\endif`;
  const file = server.file('script.sql', `${run.script}${marking}\n`);
  const host = run.placement === 'same-core-tcp' ? '127.0.0.1' : tmpdir();
  const target = ['-h', host, '-p', String(server.port), '-U', 'postgres', DATABASE];
  const words = ['-n', '-M', run.protocol, '-t', String(last), '-D', 'done=0', '-f', file];
  const core = run.placement === 'other-core' ? CLIENT_CORE : SERVER_CORE;
  server.run('pgbench', [...words, ...target], '', core);

  const [cpu, elapsed] = server.sql(DATABASE, TAKE_MARKS).split('|').map(Number);
  const each = (total: number) => Number((total / executions).toPrecision(3));
  return { cpu: each(cpu!), elapsed: each(elapsed!) };
}

/** Takes the runs in turn, so that a slow spell of the host affects all of them alike. */
function timeInRounds(server: RealPostgres, runs: readonly Run[]): Map<Run, Timing[]> {
  const counts = runs.map((run) =>
    Math.round(RUN_MICROSECONDS / time(server, run, TRIAL_EXECUTIONS).elapsed),
  );
  const timings = new Map(runs.map((run): [Run, Timing[]] => [run, []]));
  for (let round = 0; round < ROUNDS; round++) {
    server.sql(DATABASE, 'VACUUM');
    for (const [index, run] of runs.entries())
      timings.get(run)!.push(time(server, run, counts[index]!));
  }
  return timings;
}

function createData(server: RealPostgres): void {
  appendFileSync(server.sql(DATABASE, 'SHOW hba_file'), 'local all postgres trust\n');
  const { scale, fillfactor } = PGBENCH;
  server.run('pgbench', ['-i', '-s', `${scale}`, '-F', `${fillfactor}`, server.url(DATABASE)]);
  const marks = 'CREATE TABLE marks (cpu bigint, at timestamptz);';
  server.sql(DATABASE, `SELECT pg_reload_conf(); ${SCHEMA} ${DATA} ${marks} VACUUM ANALYZE;`);
}

function mapKeys<Key extends string, Value>(
  keys: readonly Key[],
  valueFor: (key: Key) => Value,
): Record<Key, Value> {
  return Object.fromEntries(keys.map((key) => [key, valueFor(key)])) as Record<Key, Value>;
}

function measure(server: RealPostgres): Measurement {
  const scripts = new Map(SHAPES.map(({ name, script }) => [name, script]));
  const names = [...scripts.keys()];
  const trips = { empty: 'SELECT 1;\n', lookup: scripts.get('lookup')! };
  const kinds = ['empty', 'lookup'] as const;

  const ofShapes = mapKeys(names, (name) =>
    mapKeys(PROTOCOLS, (protocol): Run => {
      return { script: scripts.get(name)!, protocol, placement: 'same-core' };
    }),
  );
  const ofTrips = mapKeys(PLACEMENTS, (placement) =>
    mapKeys(kinds, (kind): Run => ({ script: trips[kind], protocol: 'prepared', placement })),
  );
  const groups = [...Object.values(ofShapes), ...Object.values(ofTrips)];
  const timings = timeInRounds(
    server,
    groups.flatMap((group) => Object.values(group)),
  );

  const version = server.sql(DATABASE, 'SHOW server_version').split(' ')[0]!;
  return {
    date: today(),
    version: Number.parseInt(version, 10),
    server: `PostgreSQL ${version}`,
    processor: cpus()[0]!.model,
    shapes: mapKeys(names, (name) =>
      mapKeys(PROTOCOLS, (protocol) => timings.get(ofShapes[name]![protocol])!.map((t) => t.cpu)),
    ),
    roundTrips: mapKeys(PLACEMENTS, (placement) =>
      mapKeys(kinds, (kind) => timings.get(ofTrips[placement][kind])!),
    ),
  };
}

refuseDuringRelease();
const server = await RealPostgres.start(SETTINGS, SERVER_CORE);
try {
  createData(server);
  const measured = measure(server);
  const others = storedMeasurements().filter(({ version }) => version !== measured.version);
  const all = [...others, measured].sort((a, b) => a.version - b.version);
  writeFileSync(MEASUREMENT_FILE, `${JSON.stringify(all)}\n`);
} finally {
  server.stop();
}
