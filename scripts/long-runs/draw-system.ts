/** Draws small writing systems, whose long runs take seconds to simulate. */
import { Random } from '../../src/kernel/index.ts';
import { type Choices, onceIn, oneOf, scaled } from '../../src/testing/choices.ts';

/** The most transactions in a checkpoint cycle, which bounds the cost of a long run. */
const CYCLE_TRANSACTIONS = 15_000;

const KEYS = {
  uniform: (rows: number) => `random(1, ${rows})`,
  zipf: (rows: number) => `1 + permute(random_zipfian(1, ${rows}, 1.05), ${rows}, 7)`,
  exponential: (rows: number) => `random_exponential(1, ${rows}, 8)`,
};

function drawDisk(choices: Choices, rate: number) {
  const iops = Math.round((rate * choices.integer(40, 100)) / 10);
  return oneOf(choices, [
    { kind: 'io1', size: '100GB', iops },
    { kind: 'io1', size: '100GB', iops },
    { kind: 'io2', size: '100GB', iops },
    { kind: 'gp3', size: '100GB' },
    { kind: 'gp3', size: '100GB' },
    { kind: 'premium-ssd', size: '512GB' },
    { kind: oneOf(choices, ['nvme', 'sata-ssd']), size: '500GB' },
  ]);
}

/** Returns a scenario's values without a duration, and the seconds of its short run and cycle. */
export function drawSystem(seed: number) {
  const choices = new Random(`long-runs/${seed}`);
  const cycle = oneOf(choices, [60, 90, 120, 300]);
  const most = CYCLE_TRANSACTIONS / cycle;
  const rate = scaled(choices, Math.round(most / 2), most);
  const disk = drawDisk(choices, rate);
  const scale = oneOf(choices, [10, 30, 100, 300]);
  const memory = oneOf(choices, ['1GB', '2GB', '8GB']);
  const buffers = oneOf(choices, ['16MB', '32MB', '64MB', '128MB', '256MB']);
  const skew = oneOf(choices, ['uniform', 'uniform', 'zipf', 'exponential'] as const);
  const hasStandby = onceIn(choices, 3);
  const fillfactor = oneOf(choices, [100, 90]);
  const hasReads = onceIn(choices, 3);
  const key = `\\set aid ${KEYS[skew](scale * 100_000)}\n`;
  const read = `${key}SELECT abalance FROM pgbench_accounts WHERE aid = :aid;\n`;
  const write = `${key}UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;\n`;
  const count = oneOf(choices, [20, 50]);
  const values = {
    hardware: { db: { cores: 2, memory, disk } },
    postgresql: {
      shared_buffers: buffers,
      checkpoint_timeout: `${cycle}s`,
      max_wal_size: oneOf(choices, ['256MB', '1GB', '1GB']),
      // A low limit lets a small load outrun the background writer, as a large load does.
      bgwriter_lru_maxpages: oneOf(choices, [100, 100, 5]),
      ...(hasStandby && { synchronous_standby_names: 'pg2' }),
    },
    servers: {
      pg1: { hardware: 'db' },
      ...(hasStandby && { pg2: { hardware: 'db', standby_of: 'pg1' } }),
    },
    workload: {
      pgbench: { scale, fillfactor },
      transactions: { change: hasReads ? read + write : write },
      clients: { app: { count, rate: `${rate}/s`, run: 'change', connect: 'pg1' } },
    },
  };
  const seconds = oneOf(choices, [20, 60, 60]);
  const title = [
    `${Object.values(disk).join(' ')}, ${buffers} of ${memory}`,
    `scale ${scale} at ${fillfactor}%, ${count} clients, ${rate}/s ${skew}`,
    `bgwriter ${values.postgresql.bgwriter_lru_maxpages}`,
    ...(hasReads ? ['reads'] : []),
    ...(hasStandby ? ['standby'] : []),
    `${seconds} s of ${cycle} s or ${values.postgresql.max_wal_size}`,
  ].join(', ');
  return { values, title, rate, cycle, seconds };
}

export type System = ReturnType<typeof drawSystem>;
