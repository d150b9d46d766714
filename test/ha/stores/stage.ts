import { type StoreName, storeKind } from '../../../src/components/stores/catalog.ts';
import { HaEvents } from '../../../src/ha/events.ts';
import type { Dcs, Waiting } from '../../../src/ha/patroni/dcs/dcs.ts';
import { Interpreter } from '../../../src/ha/patroni/interpreter.ts';
import type { MemberData } from '../../../src/ha/patroni/keys.ts';
import { behaviourOf } from '../../../src/ha/patroni/versions.ts';
import { PATRONI_FACTS, type PatroniSettings } from '../../../src/ha/patroni-settings.ts';
import type { Store } from '../../../src/ha/stores/store.ts';
import type { Nanoseconds } from '../../../src/kernel/index.ts';
import { withDefaults } from '../../../src/scenario/resolve/tool-settings.ts';
import { World } from '../../helpers/world.ts';

const MEMBERS = ['a', 'b', 'c'];
export const AGENTS = ['pg1', 'pg2', 'pg3'] as const;
export type AgentName = (typeof AGENTS)[number];

const DATA: MemberData = {
  state: 'running',
  role: 'replica',
  lsn: 1000,
  timeline: 1,
  tags: {},
  apiHost: 'pg1',
  checkpointAfterPromote: true,
};

const CLUSTER = {
  prefix: '',
  members: AGENTS.map((agent) => ({ name: agent, data: DATA })),
  leader: 'pg1',
  status: { optime: 1000 },
  sync: null,
};

/** A store with three members and three agents' connections to it; pg1 holds the leader key. */
export class Stage {
  readonly world: World;
  readonly store: Store;
  readonly agents: Readonly<Record<AgentName, Dcs>>;
  readonly patroni: PatroniSettings = withDefaults(PATRONI_FACTS, {});

  constructor(
    name: StoreName,
    seed = '1',
    given: Readonly<Record<string, unknown>> = {},
    release = '4.1.4',
  ) {
    const kind = storeKind(name);
    this.world = new World({ servers: [], clientHosts: [...MEMBERS, ...AGENTS], seed });
    const { network, sim } = this.world;
    this.store = kind.build({
      network,
      events: new HaEvents(sim.trace),
      members: MEMBERS.map((member) => ({ name: member, host: this.world.host(member) })),
      version: kind.version,
      settings: withDefaults(kind.facts, given),
      patroni: this.patroni,
      behaviour: behaviourOf(release),
      clusters: [CLUSTER],
      indexOf: (server) => AGENTS.indexOf(server as AgentName),
    });
    const connect = (agent: AgentName) => {
      const host = this.world.host(agent);
      const group = host.newGroup();
      const python = new Interpreter(sim, host);
      const random = sim.random(agent);
      const dcs = this.store.connect({
        name: agent,
        host,
        python,
        group,
        random,
        cluster: CLUSTER,
      });
      dcs.start();
      return dcs;
    };
    this.agents = { pg1: connect('pg1'), pg2: connect('pg2'), pg3: connect('pg3') };
    this.pass(3_000_000_000);
  }

  get now(): Nanoseconds {
    return this.world.sim.now;
  }

  pass(duration: Nanoseconds): void {
    this.world.sim.run(this.now + duration);
  }

  /** Lets an agent do something that takes time; `patience` is an error's. */
  do<T>(action: Waiting<T>, patience = 60_000_000_000): T {
    const outcome = this.begin(action);
    const end = this.now + patience;
    while (outcome.value === undefined) {
      if (this.now >= end) throw new Error('it did not end');
      this.pass(1_000_000);
    }
    return outcome.value;
  }

  /** The same, beside others; the value fills in as the run goes on. */
  begin<T>(action: Waiting<T>): { value: T | undefined } {
    const outcome: { value: T | undefined } = { value: undefined };
    this.world.play(
      (function* () {
        outcome.value = yield* action;
      })(),
    );
    return outcome;
  }

  /** One turn of an agent's loop as far as the store sees it. */
  *turn(agent: AgentName): Waiting<'renewed' | 'refused' | 'failed'> {
    const dcs = this.agents[agent];
    dcs.newCycle();
    const view = yield* dcs.cluster();
    if (view === null) return 'failed';
    return yield* dcs.updateLeader(view, JSON.stringify({ optime: this.now }));
  }

  /** Who holds the leader key, as an agent reads it. */
  leader(agent: AgentName): string | null {
    return this.do(this.agents[agent].cluster())?.leader?.name ?? null;
  }
}
