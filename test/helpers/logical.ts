import { MILLISECOND, NEVER, type Process, SECOND } from '../../src/kernel/index.ts';
import {
  beginSubscribed,
  createSubscription,
  subscriptionTo,
} from '../../src/replication/logical/create-subscription.ts';
import { LogicalEvents } from '../../src/replication/logical/events.ts';
import { LogicalReplication } from '../../src/replication/logical/logical-replication.ts';
import { Publication, publishedTable } from '../../src/replication/logical/publication.ts';
import type {
  Subscription,
  SubscriptionOptions,
} from '../../src/replication/logical/subscription.ts';
import { HISTORY } from '../../src/workload/pgbench.ts';
import { statement } from '../../src/workload/script.ts';
import type { Step, Transcript } from './logical-transcript.ts';
import { say, statementOf } from './sql.ts';
import { type Client, type ServerPlan, World } from './world.ts';

type Settings = Record<string, number | boolean | string>;

/** Actions start this long into the run, so that no worker has only just started. */
const START = 10 * SECOND;
const ACCOUNTS = 0;

const OPTIONS: SubscriptionOptions = {
  name: 'sub',
  streaming: 'off',
  synchronousCommit: 'off',
  disableOnError: false,
  origin: 'any',
  isFailover: false,
  copiesData: false,
};

export interface Plan {
  readonly publisher?: Settings;
  readonly subscriber?: Settings;
  readonly options?: Partial<SubscriptionOptions>;
  readonly version?: number;
  /** The subscription is created in the run, and the subscriber's tables are empty. */
  readonly isLate?: boolean;
  /** Tables with REPLICA IDENTITY FULL. */
  readonly full?: readonly string[];
  readonly servers?: readonly ServerPlan[];
  readonly tables?: readonly string[];
}

/** A publisher `pub` and a subscriber `sub`, each a separate cluster, with scripted clients. */
export class Subscribed {
  readonly world: World;
  readonly subscription: Subscription;
  private readonly log: (readonly [at: number, text: string])[] = [];
  private readonly clients = new Map<string, Step[]>();
  private readonly create: () => void;

  constructor(plan: Plan = {}) {
    const { version = 15, publisher, subscriber, full = [], options, isLate = false } = plan;
    const settings = { autovacuum: false, wal_level: 'logical' };
    this.world = new World({
      servers: [
        { name: 'pub', version, settings: { ...settings, ...publisher } },
        { name: 'sub', version, settings: { ...settings, ...subscriber }, isEmpty: isLate },
        ...(plan.servers ?? []),
      ],
    });
    const { world } = this;
    const events = new LogicalEvents(world.sim.trace);
    for (const instance of world.instances.values()) {
      instance.logical = new LogicalReplication(instance, events);
    }
    const published = this.publisher.storage.tables
      .map((table, i) => publishedTable(table, i, full.includes(table.definition.name)))
      .filter(({ name }) => plan.tables?.includes(name) ?? true);
    const publication = new Publication('pub', published, ['insert', 'update', 'delete']);
    publication.enterInto(this.publisher.storage.database);
    const all = { ...OPTIONS, copiesData: isLate, ...options };
    this.subscription = subscriptionTo(publication, all, this.subscriber, 0);
    const hosts = [...world.instances.values()]
      .filter(({ server }) => server.name !== 'sub')
      .map(({ logical }) => logical!);
    const to = { hosts, wantsPrimary: hosts.length > 1, connectTimeout: NEVER };
    const { launcher } = this.logical('sub');
    this.create = () => {
      world.sim.spawn(createSubscription(this.subscription, launcher, to));
    };
    if (!isLate) {
      beginSubscribed(this.subscription, launcher, to, this.logical('pub').logicalSlots);
    }
    launcher.start();
  }

  logical(name: string): LogicalReplication {
    return this.world.instance(name).logical!;
  }

  get publisher() {
    return this.world.server('pub');
  }

  get subscriber() {
    return this.world.server('sub');
  }

  /** Schedules an action, in seconds after the start. */
  at(at: number, action: () => void): this {
    this.world.at(START + at * SECOND, action);
    return this;
  }

  /** Sends a statement from a client. Statements of one session run in sequence. */
  say(at: number, server: 'pub' | 'sub', sql: string, session = ''): this {
    const name = session === '' ? server : `${server} ${session}`;
    const steps = this.clients.getOrInsert(name, []);
    steps.push({ at, what: 'say', server, session, sql });
    return this;
  }

  /** Logs when a committed row of pgbench_accounts reaches the subscriber. */
  watch(key: number): this {
    const { world } = this;
    const note = () => this.note(`row ${key}`);
    const isApplying = () => [...this.subscriber.workers].some((w) => w.transaction.hasXid);
    const has = () => this.has('sub', ACCOUNTS, key) && !isApplying();
    const body = function* (): Process {
      yield world.sim.holdUntil(START);
      while (!has()) yield world.sim.hold(10 * MILLISECOND);
      note();
    };
    world.play(body());
    return this;
  }

  /** Whether a server has a row of a table, by its key. */
  has(server: string, table: number, key: number): boolean {
    return this.world.server(server).storage.tables[table]!.heap.rows.blockOf(key - 1) >= 0;
  }

  take({ what, at, server, session, sql }: Step): void {
    const { subscription, world } = this;
    const slots = () => this.logical('pub').logicalSlots;
    const actions = {
      skip: () => {
        subscription.skipLsn = subscription.failedLsn;
      },
      enable: () => this.logical('sub').launcher.enable(subscription),
      'drop slot': () => {
        this.publisher.slots.find('sub')!.owner!.terminate();
        world.play(this.dropSlot());
      },
      'create slot': () => void slots().create('sub', this.publisher.wal.flushed.value),
      stop: () => world.instance('pub').stop(),
      start: () => world.instance('pub').start('primary', null),
      'create subscription': this.create,
    };
    if (what === 'say') this.say(at, server, sql, session);
    else this.at(at, actions[what]);
  }

  private *dropSlot(): Process {
    const { logicalSlots } = this.logical('pub');
    while (logicalSlots.drop('sub') !== null) yield this.world.sim.hold(MILLISECOND);
  }

  /** Runs for the given seconds after the start. Returns the notes and the subscriber's log. */
  run(until: number): readonly (readonly [at: number, text: string])[] {
    const { world } = this;
    for (const [name, steps] of this.clients) {
      world.play(this.converse(world.client(name), name, steps));
    }
    world.sim.run(START + until * SECOND);
    for (const { at, kind, text } of world.sim.trace.notes) {
      const isLogged = kind === 'subscription' && !text.includes('created replication slot');
      if (isLogged) this.log.push([(at - START) / SECOND, text.replace(/^sub: (ERROR: )?/, '')]);
    }
    return this.log.sort((a, b) => a[0] - b[0]);
  }

  private *converse(client: Client, name: string, steps: readonly Step[]): Process {
    const { sim } = this.world;
    for (const { at, server, sql } of steps) {
      yield sim.holdUntil(START + at * SECOND);
      if (client.endpoint === null) yield* client.connect([server]);
      let answer = yield* say(client, read(sql));
      if (answer === '57P01') {
        yield* client.connect([server]); // a message arrived while the client was idle
        answer = yield* say(client, read(sql));
      }
      if (answer !== 'complete') this.note(`${name}: ${client.error}`);
    }
  }

  private note(text: string): void {
    this.log.push([(this.world.sim.now - START) / SECOND, text]);
  }
}

/** All rows of a table without a key count as one here. */
function read(sql: string) {
  const [, verb] = /^(UPDATE|DELETE FROM) pgbench_history/.exec(sql) ?? [];
  if (verb === undefined) return statementOf(sql);
  return statement(verb === 'UPDATE' ? 'update' : 'delete', HISTORY, 1, true);
}

/** Simulates a transcript and returns its results. */
export function play(transcript: Transcript): Subscribed {
  const { steps, watched, createdAt, disableOnError } = transcript;
  const pair = new Subscribed({ options: { disableOnError }, isLate: createdAt !== null });
  for (const step of steps) pair.take(step);
  for (const key of watched) pair.watch(key);
  return pair;
}
