/** Measures a kit on a scratch server of its own, with the runner of `pgherd benchmark`. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { findBinaries, RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import type { Kit } from '../../../src/benchmark/kit/types.ts';
import type { Workplace } from '../../../src/benchmark/programs.ts';
import { runKit } from '../../../src/benchmark/run-kit.ts';
import { ALONE, BadWorkload, SECONDS, SETTINGS } from './catalog.ts';
import { type Counts, countsOf } from './records.ts';
import { cpuRatios, networkBytes, query, realPlans, type Site } from './scripts-alone.ts';

/** None of these changes a count. */
const FOR_SERVER = {
  shared_preload_libraries: 'pg_stat_statements',
  fsync: 'off',
  jit: 'off',
  wal_keep_size: '1GB',
};
const TOTALS = [
  "SELECT pg_current_wal_flush_lsn() - '0/0'",
  'SELECT sum(autovacuum_count) FROM pg_stat_user_tables',
];
/** A script's turn lasts about as long as this many select-onlys, within the limit of runs. */
const TURN = { length: 200, mostRuns: 25 };
/** The network bytes are the mean of this many turns. */
const COUNTED_TURNS = 3;

/** Returns the full version of the PostgreSQL that is measured, such as 18.1. */
export function installedVersion(): string {
  const printed = execFileSync(join(findBinaries(), 'initdb'), ['--version'], { encoding: 'utf8' });
  return /\d\S*/.exec(printed)![0];
}

/**
 * Gives each task a new server, and runs `jobs` of them at once. Starting and stopping a server
 * blocks this process, so both happen between batches, where they cannot delay a load.
 */
export async function withServers(
  tasks: readonly ((server: RealPostgres) => Promise<void>)[],
  jobs: number,
): Promise<void> {
  if (tasks.length === 0) return;
  process.setMaxListeners(process.getMaxListeners() + jobs);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pgherd-workloads-'));
  const template = join(folder.path, 'data');
  const first = await RealPostgres.start({ ...SETTINGS, ...FOR_SERVER });
  first.sql('postgres', 'CREATE EXTENSION pg_stat_statements; VACUUM (FREEZE, ANALYZE)');
  first.stopAndKeep(template);
  for (let from = 0; from < tasks.length; from += jobs) {
    const batch = tasks.slice(from, from + jobs);
    const servers: RealPostgres[] = [];
    while (servers.length < batch.length) servers.push(await RealPostgres.startCopy(template));
    await Promise.all(batch.map((task, i) => task(servers[i]!)));
    for (const server of servers) server.stop();
  }
}

/**
 * Runs the kit's load, and then each script alone. `predicted` decides only how often a script
 * runs alone. The real plans are written to the file `plans`, if it is given.
 */
export async function measure(
  kit: Kit,
  predicted: Counts,
  server: RealPostgres,
  plans: string | undefined,
): Promise<Counts> {
  const totals: number[][] = [];
  let catalogWalBytes = 0;
  let scripts: Counts['scripts'] = {};
  const readTotals = async (workplace: Workplace): Promise<void> => {
    totals.push((await query(workplace, ...TOTALS)).map(Number));
  };
  const { figures, uncounted } = await runKit(kit, {
    url: server.url('postgres'),
    binaries: server.binaries,
    startsDirect: true,
    seconds: SECONDS,
    includesWarmUp: true,
    beforeLoad: readTotals,
    async afterLoad(workplace) {
      await readTotals(workplace);
      catalogWalBytes = await catalogWal(workplace, totals[0]![0]!, totals[1]![0]!);
      const core = server.pid % availableParallelism();
      execFileSync('taskset', ['-cp', String(core), String(server.pid)]);
      scripts = await eachAlone({ kit, workplace, core, port: server.port }, predicted, plans);
    },
  });
  if (uncounted.length > 0)
    throw new BadWorkload(`no call of ${uncounted[0]} was counted; raise its weight or the rate`);
  const [walBytes, vacuums] = totals[1]!.map((total, i) => total - totals[0]![i]!);
  const wal = { walBytes: walBytes! - catalogWalBytes, catalogWalBytes };
  return { vacuums: vacuums!, ...wal, ...countsOf(figures), scripts };
}

/** Returns the bytes of the WAL records between two positions that change a system catalog. */
async function catalogWal(workplace: Workplace, from: number, to: number): Promise<number> {
  const [bytes] = await query(
    workplace,
    'CREATE EXTENSION IF NOT EXISTS pg_walinspect',
    `SELECT sum(record_length)
     FROM pg_get_wal_records_info(pg_lsn '0/0' + ${from}, pg_lsn '0/0' + ${to})
     WHERE nullif(split_part(split_part(block_ref, '/', 3), ' ', 1), '')::bigint < 16384`,
  );
  return Number(bytes);
}

async function eachAlone(
  site: Site,
  predicted: Counts,
  plans: string | undefined,
): Promise<Counts['scripts']> {
  // A checkpoint must not write pages while the scripts are timed.
  const settings = Object.entries({ checkpoint_timeout: '1h', ...ALONE });
  const commands = settings.map(([name, value]) => `ALTER SYSTEM SET ${name} = '${value}'`);
  await query(site.workplace, ...commands, 'SELECT pg_reload_conf()', 'CHECKPOINT');
  const { scripts } = site.kit.loads[0]!;
  const turns = scripts.map(({ transaction, file }) => ({
    text: site.kit.files[file]!,
    runs: Math.min(TURN.mostRuns, Math.ceil(TURN.length / predicted.scripts[transaction]![2])),
  }));
  if (plans !== undefined) writeFileSync(plans, await realPlans(site, turns));
  const bytes: number[] = [];
  for (const { text, runs } of turns)
    bytes.push(await networkBytes(site, { text, runs: COUNTED_TURNS * runs }));
  const ratios = await cpuRatios(site, turns);
  return Object.fromEntries(
    scripts.map(({ transaction, weight }, i) => [transaction, [weight, bytes[i]!, ratios[i]!]]),
  );
}
