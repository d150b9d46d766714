/** The application code around one session's statements: the three caching patterns. */
import type { Host } from '../hardware/host.ts';
import { type Process, Signal } from '../kernel/index.ts';
import type { RowId } from '../postgres/locking/row-locks.ts';
import type { Execution } from '../postgres/protocol/client-steps.ts';
import type { Statement } from '../postgres/protocol/statement.ts';
import type { Cache, Load } from './cache.ts';
import {
  type CachedTables,
  changedKeys,
  changesExistingRows,
  readsTables,
  unsharded,
  whyUncacheable,
} from './keys.ts';
import { Value } from './keyspace.ts';
import type { DeferredWrite } from './node.ts';
import { ANSWERED, ReadAhead } from './read-ahead.ts';
import type { Tag } from './result-tags.ts';
import type { StatedHits } from './stated-hits.ts';

type Answering = Generator<undefined, boolean, undefined>;

export class CacheClient {
  /** Whether the result of the whole transaction was missing, and is being loaded. */
  isLoadingResult = false;
  private readonly cache: Cache;
  private readonly tables: CachedTables;
  private readonly host: Host;
  private readonly session: number;
  /** The miss that the current statement loads. `fills` is false if the cache did not answer. */
  private miss: { readonly value: Value; readonly load: Load; readonly fills: boolean } | null =
    null;
  /** Whether the cache has answered the last look-up under a stated hit ratio. */
  private fillsStated = false;
  /** The rows that the open transaction has changed, and the values that it has written through. */
  private changed: RowId[] = [];
  private writtenThrough: Value[] = [];
  /** The keyed reads of the result being loaded. The first `versioned` have their version. */
  private sources: Value[] = [];
  private versioned = 0;
  private tags: Tag[] = [];

  constructor(cache: Cache, tables: CachedTables, host: Host, session: number) {
    this.cache = cache;
    this.tables = tables;
    this.host = host;
    this.session = session;
  }

  holdsResultOf(transaction: string): boolean {
    const { statedHits, settings } = this.cache;
    return statedHits?.transactions.has(transaction) ?? settings.results.includes(transaction);
  }

  /** Looks up a started transaction's result. Returns the execution of what Postgres must run. */
  *lookUpResult(name: string, started: Execution): Generator<undefined, Execution, undefined> {
    const { cache } = this;
    if (cache.statedHits !== null)
      return (yield* this.readStated(name, cache.statedHits)) ? ANSWERED : started;
    const ahead = new ReadAhead(name, started);
    this.sources = [];
    this.versioned = 0;
    this.tags = [];
    this.isLoadingResult = !(yield* this.read(
      cache.resultId(ahead.key),
      cache.settings.resultBytes,
    ));
    if (this.isLoadingResult) {
      cache.observer?.loadingResult(this.session);
      return ahead;
    }
    cache.counts.statements += ahead.statements;
    return ANSWERED;
  }

  /** Runs when the transaction whose result was missing has succeeded. */
  *storeResult(): Process {
    const { cache } = this;
    this.isLoadingResult = false;
    if (cache.statedHits !== null) {
      if (this.fillsStated) yield* cache.setStated(this.host, cache.statedHits);
      return;
    }
    const { value } = this.miss!;
    this.versionSources();
    value.sources = this.sources;
    value.tags = this.tags;
    yield* this.fill(true);
  }

  /** Gives the rows that were read last the versions that their statement saw. */
  private versionSources(): void {
    for (; this.versioned < this.sources.length; this.versioned++)
      this.cache.observer?.loaded(this.session, this.sources[this.versioned]!);
  }

  /** Runs when a script has failed. */
  *fail(): Process {
    this.isLoadingResult = false;
    yield* this.finish('failed');
  }

  /** Runs before a statement. Returns true if the cache has answered it in place of Postgres. */
  *intercept(routed: Statement, inBlock: boolean): Answering {
    const statement = unsharded(routed);
    if (this.isLoadingResult) {
      this.versionSources();
      this.noteSent(statement);
      return false;
    }
    const { counts, settings } = this.cache;
    const { relation, verb, key } = statement;
    const isCached = relation !== null && this.tables.has(relation);
    const isSimple = isCached && whyUncacheable(statement, inBlock) === null;
    let isAnswered = false;
    if (readsTables(statement)) {
      const { tables } = this;
      if (isSimple && this.cache.statedHits === null)
        isAnswered = yield* this.read(tables.rowId(relation, key), tables.entryBytes(relation));
      else counts.uncachedReads++;
    } else if (isSimple && verb === 'update' && settings.pattern === 'write-behind') {
      isAnswered = yield* this.defer(routed);
    } else if (isCached && key > 0 && verb === 'update' && settings.pattern === 'write-through') {
      yield* this.writeThrough(statement);
      counts.statements++;
      counts.sentStatements++;
      return false;
    }
    if (isAnswered) counts.statements++;
    else this.noteSent(statement);
    return isAnswered;
  }

  /** Records statements that go to Postgres without a look at the cache. */
  bypass(statements: readonly Statement[]): void {
    if (this.isLoadingResult) this.versionSources();
    else this.cache.counts.uncachedReads += statements.filter(readsTables).length;
    for (const statement of statements) this.noteSent(unsharded(statement));
  }

  /** Records a statement that goes to Postgres, so that the rows it changes are invalidated. */
  private noteSent(statement: Statement): void {
    const { counts, resultTags } = this.cache;
    const { relation } = statement;
    counts.statements++;
    counts.sentStatements++;
    if (this.isLoadingResult && resultTags !== null) {
      for (const row of resultTags.rowsRead(statement)) this.sources.push(new Value(row, 0));
      this.tags.push(...resultTags.ofReads(statement));
    }
    if (resultTags !== null) this.changed.push(...resultTags.rowsWritten(statement));
    if (!changesExistingRows(statement) || (relation && !this.tables.has(relation))) return;
    const keys = changedKeys(statement);
    if (keys === null) counts.untrackedWrites++;
    else if (resultTags === null)
      for (const key of keys) this.changed.push(this.tables.rowId(relation!, key));
  }

  /**
   * Runs when a transaction has ended in Postgres: fills a miss, and invalidates changed rows. A
   * commit whose reply was lost counts as committed, since a careful application invalidates then.
   */
  *finish(outcome: 'committed' | 'failed'): Process {
    if (this.miss !== null && !this.isLoadingResult) yield* this.fill(outcome === 'committed');
    if (this.changed.length + this.writtenThrough.length === 0) return;
    const { cache, host, changed, writtenThrough } = this;
    this.changed = [];
    this.writtenThrough = [];
    if (outcome === 'failed') {
      this.abandon(writtenThrough);
      return;
    }
    const { invalidate } = cache.settings;
    if (invalidate === 'mesh') {
      cache.broadcast(host, [...changed, ...writtenThrough.map(({ row }) => row)]);
    }
    const deletes = invalidate === 'on-write' || invalidate === 'mesh';
    const kept = cache.resultTags === null ? [] : writtenThrough.map(({ row }) => row);
    if (deletes && changed.length + kept.length > 0)
      yield* cache.invalidate(host, changed, cache.settings.timeout, kept);
  }

  /** Runs when the application is killed, which then neither fills nor invalidates an entry. */
  crash(mayHaveCommitted: boolean): void {
    this.isLoadingResult = false;
    if (this.miss !== null) this.endMiss();
    if (!mayHaveCommitted) this.abandon(this.writtenThrough);
    this.changed = [];
    this.writtenThrough = [];
  }

  /** Marks values that are in the cache although their transaction did not commit. */
  private abandon(writtenThrough: readonly Value[]): void {
    for (const value of writtenThrough) value.isAbandoned = true;
    this.cache.counts.divergentWrites += writtenThrough.length;
  }

  private *read(row: RowId, bytes: number): Answering {
    const { cache } = this;
    const { sim, counts, loads } = cache;
    const since = sim.now;
    const found = yield* cache.get(this.host, row);
    if (found) {
      counts.hits++;
      cache.observer?.served(this.session, found, since);
      return true;
    }
    counts.misses++;
    let load = loads.get(row);
    for (; load !== undefined && cache.settings.singleFlight; load = loads.get(row)) {
      yield load.done.wait();
      if (load.value === null) continue;
      counts.coalesced++;
      cache.observer?.served(this.session, load.value, since);
      return true;
    }
    if (load !== undefined) counts.duplicateLoads++;
    load ??= { done: new Signal(sim), sessions: 0, value: null };
    load.sessions++;
    loads.set(row, load);
    this.miss = { value: new Value(row, bytes), load, fills: found === null };
    return false;
  }

  private *readStated(transaction: string, hits: StatedHits): Answering {
    const { counts } = this.cache;
    const isHit = yield* this.cache.getStated(this.host, hits);
    this.isLoadingResult = !isHit;
    this.fillsStated = isHit === false;
    if (isHit) {
      counts.hits++;
      counts.statements += hits.transactions.get(transaction)!;
    } else counts.misses++;
    return isHit === true;
  }

  private *fill(hasSucceeded: boolean): Process {
    const { cache } = this;
    const { value, load, fills } = this.miss!;
    if (hasSucceeded) {
      cache.observer?.loaded(this.session, value);
      load.value = value;
      if (fills) yield* cache.set(this.host, value);
    }
    this.endMiss();
  }

  /** Wakes the sessions that wait for this one's load. */
  private endMiss(): void {
    const { value, load } = this.miss!;
    this.miss = null;
    if (--load.sessions === 0) this.cache.loads.delete(value.row);
    load.done.fire();
  }

  /** Writes to the cache first. If that fails, the row is invalidated after the commit. */
  private *writeThrough(statement: Statement): Process {
    const value = this.valueOf(statement);
    this.cache.observer?.writing(this.session, value);
    if (yield* this.cache.set(this.host, value)) this.writtenThrough.push(value);
    else this.changed.push(value.row);
  }

  /** Queues a write in the cache. Returns false if that failed, so that it goes to Postgres. */
  private *defer(statement: Statement): Answering {
    const { cache, session, host } = this;
    const value = this.valueOf(unsharded(statement));
    const write: DeferredWrite = {
      session,
      statement,
      value,
      acknowledgedAt: null,
      commit: null,
      flushedAt: 0,
      isDequeued: false,
      lostBecause: null,
    };
    if (!(yield* cache.set(host, value, write))) return false;
    write.acknowledgedAt = cache.sim.now;
    cache.broadcast(host, [value.row]);
    return true;
  }

  private valueOf({ relation, key }: Statement): Value {
    return new Value(this.tables.rowId(relation!, key), this.tables.entryBytes(relation!));
  }
}
