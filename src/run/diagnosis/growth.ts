/** Diagnoses WAL and dead rows that pile up, which harms the clients only later. */
import { formatWhole } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import type { Diagnosis } from '../../measure/diagnosis.ts';
import { read } from '../../measure/reading.ts';
import type { Evidence } from './evidence.ts';
import { retainedWal } from './failures/full-disk.ts';
import type { ServerLog } from './server-log.ts';
import { explainDeadRows, OLD_HORIZON, vacuumThreshold } from './vacuum.ts';

/** WAL piles up if this many segments are retained at the end, and hardly less than ever before. */
const MANY_SEGMENTS = 4;
const NEAR_PEAK = 0.95;
/** Dead rows pile up from this number on. */
const MANY_DEAD_ROWS = 1000;
/** Without an old xmin horizon, they must also be this many times autovacuum's threshold. */
const OVERDUE = 2;

/** Diagnoses the WAL that a stalled slot or archive still retains at the end of a run. */
export function diagnoseRetainedWal(evidence: Evidence): Diagnosis[] {
  return primariesOf(evidence).flatMap((server) => ofWal(evidence, server));
}

/** Diagnoses the dead rows that vacuum cannot remove, or does not get to. */
export function diagnoseDeadRows(evidence: Evidence): Diagnosis[] {
  return primariesOf(evidence).flatMap((server) => ofDeadRows(evidence, server));
}

function primariesOf({ log: { servers } }: Evidence): ServerLog[] {
  return servers.filter(({ instance }) => instance.server.state === 'primary');
}

function ofWal(evidence: Evidence, server: ServerLog): Diagnosis[] {
  const own = read(evidence.metrics, `servers.${server.name}`);
  const kept = retainedWal(evidence, server, toSeconds(evidence.world.sim.now));
  if (!kept?.isStalled || server.fullDiskPanics.length > 0) return [];
  const least = MANY_SEGMENTS * server.instance.server.wal.segmentBytes;
  if (!own.exceeds(`${kept.gauge}.end`, Math.max(least, NEAR_PEAK * kept.bytes))) return [];
  const text = `WAL piles up on ${server.name}`;
  const symptom = { kind: 'growth', text, pile: { server: server.name, table: null } } as const;
  return [{ clients: [], symptom, cause: kept.cause, chain: [] }];
}

function ofDeadRows(evidence: Evidence, server: ServerLog): Diagnosis[] {
  const own = read(evidence.metrics, `servers.${server.name}`);
  const found = own
    .ranked('tables.<table>.dead_tuples.max')
    .filter(({ value }) => value >= MANY_DEAD_ROWS)
    .flatMap(({ subject: table, value }): Diagnosis | [] => {
      const { cause, chain } = explainDeadRows(evidence, server, table);
      const pilesUp =
        cause?.kind === 'horizon'
          ? own.exceeds('xmin_horizon.age.max', OLD_HORIZON)
          : cause?.kind !== 'naptime' && value > OVERDUE * vacuumThreshold(server, table);
      const text = `up to ${formatWhole(value)} dead rows pile up in ${table} on ${server.name}`;
      const symptom = { kind: 'growth', text, pile: { server: server.name, table } } as const;
      return pilesUp ? { clients: [], symptom, cause, chain } : [];
    });
  return found.slice(0, 1);
}
