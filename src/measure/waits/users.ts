/** Names the client group or the background process on whose behalf a process works. */

import { JOBS, type ProcessOwner } from '../../hardware/observation.ts';
import { MILLISECOND, type Nanoseconds, type Random, SECOND } from '../../kernel/index.ts';
import { MaintenanceProcess } from '../../postgres/autovacuum/process.ts';
import { AutovacuumWorker } from '../../postgres/autovacuum/worker.ts';
import { Backend } from '../../postgres/protocol/backend.ts';
import { BackgroundSession } from '../../postgres/protocol/background-session.ts';
import type { Server } from '../../postgres/server.ts';
import { PageCache } from '../../postgres/storage/page-cache.ts';
import { Wal } from '../../postgres/wal/wal.ts';
import { NO_CLIENT } from '../../postgres/xact/prepared-transactions.ts';
import type { Instance } from '../../replication/instance.ts';
import { Replay } from '../../replication/replay.ts';
import { WalSender } from '../../replication/walsender.ts';
import type { ClientGroup } from '../../workload/clients.ts';
import { theClients } from '../names.ts';
import { groupsOfSessions } from '../observed.ts';
import { Authors, drawOne } from './recent-use.ts';
import { statementStep } from './statements.ts';
import { step, type WaitChain } from './steps.ts';

/** One byte of WAL in this many has its author recorded, and one written page in this many. */
const WAL_UNIT = 32_768;
const PAGE_UNIT = 8;
/** A statement that spends this much CPU time on dead rows, several times a lookup, is slowed. */
const MUCH_DEAD_CPU: Nanoseconds = MILLISECOND / 10;
/** A scan is slowed by a table with at least this many dead rows, if they outnumber the live. */
const MANY_DEAD_ROWS = 10_000;
/** A holder of the xmin horizon is named from this age on. */
const OLD_HORIZON: Nanoseconds = SECOND;

export class Users {
  private readonly instances: readonly Instance[];
  private readonly groups: readonly ClientGroup[];
  private readonly groupOf: Int32Array;
  private readonly random: Random;
  private readonly walAuthors = new Map<Wal, Authors>();
  private readonly pageAuthors = new Map<PageCache, { authors: Authors; written: number }>();

  constructor(instances: readonly Instance[], groups: readonly ClientGroup[], random: Random) {
    this.instances = instances;
    this.groups = groups;
    this.groupOf = groupsOfSessions(groups);
    this.random = random;
  }

  /** Starts to record who writes WAL and pages, which other processes then flush or send. */
  observe(): void {
    for (const { server } of this.instances) {
      const running = () => this.ofAuthor(server.host.runningOwner);
      const authors = new Authors(WAL_UNIT);
      this.walAuthors.set(server.wal, authors);
      server.wal.onNewPage = (from, to) => authors.add(from, to, running);
      const pages = { authors: new Authors(PAGE_UNIT), written: 0 };
      this.pageAuthors.set(server.storage.cache, pages);
      server.storage.cache.onWrite = () => {
        pages.authors.add(pages.written, ++pages.written, running);
      };
    }
  }

  groupOfSession(session: number): ClientGroup | undefined {
    return this.groups[this.groupOf[session] ?? -1];
  }

  /** Returns the user of a process or a lock; empty if it is not known. */
  of(owner: ProcessOwner | undefined): WaitChain {
    if (typeof owner === 'string') return [step('process', '', owner)];
    if (owner instanceof Backend) return this.ofBackend(owner);
    if (owner instanceof AutovacuumWorker) return ofVacuum(owner.process);
    if (owner instanceof MaintenanceProcess) return ofVacuum(owner);
    if (owner instanceof BackgroundSession) return this.of('logical replication');
    if (owner instanceof Replay) return this.of(JOBS.replay);
    if (owner instanceof WalSender) return this.of('streaming replication');
    if (owner instanceof Wal) {
      const author = this.ofWal(owner, owner.flushed.value, owner.insertLsn);
      return author.length > 0 ? author : this.of(JOBS.walWriting);
    }
    if (owner instanceof PageCache) return this.ofWriteBack(owner);
    return owner === NO_CLIENT ? this.of(JOBS.preparedTransaction) : [];
  }

  /** Like `ofReading`, for a user of CPU time, which may also be starting or ending a backend. */
  ofComputing(owner: ProcessOwner | undefined): WaitChain {
    const isForking =
      owner instanceof Backend &&
      owner.meter.statement === null &&
      (owner.transaction.session < 0 || !owner.server.backends.has(owner));
    return isForking ? [...this.of(owner), step('forking')] : this.ofReading(owner);
  }

  /** Returns the group whose connection a backend serves, even if it has run no statement. */
  groupOfConnection({ transaction, endpoint: { peer } }: Backend): ClientGroup | undefined {
    const known = this.groupOfSession(transaction.session);
    if (known !== undefined) return known;
    const near = this.groups.filter(({ options }) => options.host === peer.host);
    return near.find(({ sessions, pools }) =>
      [
        ...sessions.map(({ connections }) => connections),
        ...pools.flat().flatMap(({ idleConnections }) => idleConnections),
      ].some((each) => (each.opening ?? each).endpoint === peer),
    );
  }

  /** Like `of`, for a reader of pages, to which dead rows may add. */
  ofReading(owner: ProcessOwner | undefined): WaitChain {
    return owner instanceof Backend ? [...this.of(owner), ...this.deadRows(owner)] : this.of(owner);
  }

  /** Returns the author of a random part of the WAL between two positions. */
  ofWal(wal: Wal, from: number, to: number): WaitChain {
    return this.walAuthors.get(wal)?.draw(from, to, this.random) ?? [];
  }

  /** Returns the dead rows that slow the backend's statement, and what keeps them; or nothing. */
  deadRows({ server, wait, meter }: Backend): WaitChain {
    const { statement } = meter;
    const table = statement?.relation && server.storage.tables[statement.relation.index];
    if (!table) return [];
    const { live, dead } = table.heap;
    const rows = statement.details?.rows;
    const scansDead = (rows === 'all' || rows === 'plan') && dead > Math.max(live, MANY_DEAD_ROWS);
    if (!scansDead && wait.deadRowCpu < MUCH_DEAD_CPU) return [];
    return [step('dead-rows', server.name, table.definition.name), ...this.ofHorizon(server)];
  }

  /** Returns what has long held back the xmin horizon of the server or its primary; or nothing. */
  ofHorizon(server: Server): WaitChain {
    const upstream = server.inRecovery ? this.instances[server.index]!.upstream : null;
    const own = this.ofOwnHorizon(server);
    return own.length > 0 || !upstream ? own : this.ofOwnHorizon(upstream.server);
  }

  private ofOwnHorizon(server: Server): WaitChain {
    const held = server.procArray.array.holder();
    if (held === null || server.context.sim.now - held.since < OLD_HORIZON) return [];
    if (held.kind === 'slot') return this.of(`the replication slot ${held.name}`);
    if (held.kind === 'standby feedback') {
      const standby = this.instances.find(
        (each) => each.upstream?.server === server && each.server.name === held.name,
      );
      const [holder] = standby?.server.inRecovery ? this.ofOwnHorizon(standby.server) : [];
      const reason = holder?.kind === 'process' ? ` for ${holder.what}` : '';
      return this.of(`hot_standby_feedback of ${held.name}${reason}`);
    }
    if (held.kind === 'prepared transaction') return this.of(NO_CLIENT);
    const backend = [...server.backends].find(
      ({ proc: { entry } }) => entry.own === held || entry.oldestSeen === held,
    );
    const [user] = this.of(backend);
    if (user?.kind !== 'clients') return user ? [user] : [];
    return this.of(`a long transaction of ${theClients(user.on)}`);
  }

  /** The processes that flush and write back are never the authors of what they write. */
  private ofAuthor(owner: ProcessOwner | undefined): WaitChain {
    return owner instanceof Wal || owner instanceof PageCache ? [] : this.of(owner);
  }

  private ofWriteBack(cache: PageCache): WaitChain {
    const { authors, written = 0 } = this.pageAuthors.get(cache) ?? {};
    const oldest = written - Math.min(written, Math.max(cache.dirtyPages, WAL_UNIT / PAGE_UNIT));
    return authors?.draw(oldest, written, this.random) ?? [];
  }

  private ofBackend({ meter: { statement }, transaction, endpoint, server }: Backend): WaitChain {
    const group =
      this.groupOfSession(transaction.session) ??
      (statement === null ? this.groupOn(endpoint.peer.host) : undefined);
    const rows = statement?.details?.rows;
    if (group === undefined)
      return typeof rows === 'object' && rows?.kind === 'copy' ? this.of('a bulk load') : [];
    const clients = step('clients', group.options.name);
    if (statement === null || statement.verb === 'commit') return [clients];
    return [clients, statementStep(server, statement)];
  }

  /** Guesses the group of a backend that has run no statement yet from its client's host. */
  private groupOn(host: object): ClientGroup | undefined {
    const connecting = this.groups.filter(
      ({ options }) => options.host === host && options.connectionPerTransaction,
    );
    return drawOne(connecting, this.random);
  }
}

function ofVacuum(process: MaintenanceProcess): WaitChain {
  const { autovacuum, storage } = process.server;
  const index = autovacuum.workers.find((each) => each.process === process)?.table ?? -1;
  const table = storage.tables[index]?.definition.name;
  const name = process.isForced ? 'an anti-wraparound autovacuum' : 'autovacuum';
  return [step('process', '', table === undefined ? name : `${name} of ${table}`)];
}
