/** A real primary and standby on loopback, with sessions that take steps in turn. */
import { setTimeout as sleep } from 'node:timers/promises';
import { PostgresMissing, RealPostgres } from '../../scripts/shared/real-postgres.ts';
import {
  DEADLOCK_TIMEOUT_MS,
  FLUSH,
  SETTINGS,
  STANDBY_SESSIONS,
  type Step,
} from './interleaving.ts';
import { RealSession } from './real-session.ts';

type Monitor = RealSession<RealPostgres>;

export const NEEDS_VERSION =
  'Recording needs PostgreSQL 18. Set PGHERD_TEST_PG_BIN to the directory with its initdb.';

const POLL_MS = 8;

/** Whether a backend waits for a pin, or past its deadlock check and in no cycle of waits. */
const IS_BLOCKED = `
  WITH RECURSIVE blockers (pid) AS (
    SELECT unnest(pg_blocking_pids($1)) UNION SELECT unnest(pg_blocking_pids(pid)) FROM blockers)
  SELECT $1 NOT IN (TABLE blockers) AND EXISTS (
    SELECT FROM pg_locks WHERE pid = $1 AND NOT granted
    AND waitstart < now() - interval '${4 * DEADLOCK_TIMEOUT_MS} ms')
  OR EXISTS (SELECT FROM pg_stat_activity WHERE pid = $1 AND wait_event = 'BufferPin')`;

const HAS_CAUGHT_UP = `SELECT $1 <= CASE WHEN pg_is_wal_replay_paused()
  THEN pg_last_wal_receive_lsn() ELSE pg_last_wal_replay_lsn() END`;

export class RealCluster {
  /** The connection that prepares and monitors the primary. */
  readonly primary: Monitor;
  readonly sessions: Map<string, RealSession> = new Map();
  private standby: Monitor;
  private isStreaming = true;

  private constructor(primary: Monitor, standby: Monitor) {
    this.primary = primary;
    this.standby = standby;
  }

  static async start(): Promise<RealCluster> {
    const primary = await RealPostgres.start({ fsync: 'off', jit: 'off', ...SETTINGS });
    if (!primary.sql('postgres', 'SHOW server_version_num').startsWith('18')) {
      primary.stop();
      throw new PostgresMissing(NEEDS_VERSION);
    }
    primary.sql('postgres', 'CREATE EXTENSION pageinspect');
    const standby = await primary.startStandby('standby');
    return new RealCluster(
      await new RealSession(primary).connect(),
      await new RealSession(standby).connect(),
    );
  }

  stop(): void {
    this.standby.server.stop();
    this.primary.server.stop();
  }

  /** Connects the sessions of `steps`. A standby that has left its primary is replaced. */
  async connectSessions(steps: readonly Step[]): Promise<void> {
    if (!this.isStreaming) await this.replaceStandby();
    for (const { session } of steps) {
      if (this.sessions.has(session)) continue;
      const { server } = this.findMonitor(session);
      this.sessions.set(session, await new RealSession(server).connect());
    }
  }

  /** Yields the steps in order, but postpones those of a blocked session. */
  *orderSteps(steps: readonly Step[]): Generator<Step> {
    const pending = new Set(steps);
    while (pending.size > 0) {
      const step = [...pending].find(({ session }) => !this.sessions.get(session)!.running);
      if (step === undefined) throw new Error(`Every session is blocked: ${JSON.stringify(steps)}`);
      pending.delete(step);
      yield step;
    }
  }

  /** Removes the catalog rows of dropped tables, whose pruning would cancel standby queries. */
  async vacuumCatalogs(): Promise<void> {
    await this.primary.execute('VACUUM pg_class, pg_attribute, pg_type, pg_index, pg_statistic');
    await this.primary.execute('VACUUM pg_depend, pg_constraint, pg_trigger');
    await this.awaitReplay();
  }

  /** Waits until every session is idle or blocked. */
  async awaitSessions(): Promise<void> {
    for (let isSettled = false; !isSettled;) {
      const replies = [...this.sessions.values()].map((session) => session.running);
      await Promise.race([Promise.all(replies), sleep(POLL_MS)]);
      const busy = [...this.sessions].filter(([, session]) => session.running !== null);
      isSettled = true;
      for (const [name, { pid }] of busy) {
        isSettled &&= await this.findMonitor(name).readValue<boolean>(IS_BLOCKED, pid);
      }
    }
  }

  /** Waits until the standby has replayed all WAL, or has received it if replay is paused. */
  async awaitReplay(): Promise<void> {
    await this.primary.execute(FLUSH);
    const lsn = await this.primary.readValue<string>('SELECT pg_current_wal_flush_lsn()');
    if (this.isStreaming) await this.pollStandby(HAS_CAUGHT_UP, lsn);
    await this.awaitSessions();
  }

  async disconnectStandby(): Promise<void> {
    this.isStreaming = false;
    await this.standby.execute("ALTER SYSTEM SET primary_conninfo = ''");
    await this.standby.execute('SELECT pg_reload_conf()');
    await this.pollStandby('SELECT NOT EXISTS (TABLE pg_stat_wal_receiver)');
  }

  async promoteStandby(): Promise<void> {
    this.isStreaming = false;
    await this.standby.readValue('SELECT pg_promote(wait => false)');
    await this.pollStandby('SELECT NOT pg_is_in_recovery()');
  }

  private async replaceStandby(): Promise<void> {
    this.standby.server.stop();
    for (const session of STANDBY_SESSIONS) this.sessions.delete(session);
    const server = await this.primary.server.startStandby('standby');
    this.standby = await new RealSession(server).connect();
    this.isStreaming = true;
  }

  private async pollStandby(condition: string, ...values: unknown[]): Promise<void> {
    while (!(await this.standby.readValue<boolean>(condition, ...values))) await sleep(POLL_MS);
  }

  private findMonitor(session: string): Monitor {
    return STANDBY_SESSIONS.includes(session) ? this.standby : this.primary;
  }
}
