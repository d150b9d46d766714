/**
 * Nobody leads the cluster but a human who is paged. Monitoring asks every server again and again
 * whether it runs and in which role (a scrape of Prometheus); when there has been no primary for a
 * while the pager goes off. Somebody wakes up, finds a computer, understands, and by then does what
 * a program would have done at once: looks whether the primary is back, promotes the standby with
 * the highest position, has the others follow it and applications find it (`dns`, whose `update` is
 * what that takes). A former primary that comes back is a second one: nothing holds it back, and
 * its service manager starts it as what it was. For that the pager goes off again, and it is
 * rewound.
 *
 * Left out: wrong decisions (the fault `promote` is one), a second person, the time of each
 * command. Source: Prometheus, alerting rules (`for`); PostgreSQL manual, 26.3 Failover.
 */
import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import {
  type Distribution,
  type Nanoseconds,
  type Process,
  type Random,
  SECOND,
  Signal,
} from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import { Daemon } from '../daemon.ts';
import type { Leadership } from '../leadership.ts';
import { rejoined, type Waiting } from '../postgres-control.ts';
import { ask, command, type ServerStatus } from '../remote.ts';
import { type Answers, diagnose, fittest, type Trouble } from './diagnosis.ts';

/** scrape_timeout, and what a human waits for a connection. */
const PATIENCE = 10 * SECOND;

export interface OnCallOptions {
  /** Where monitoring runs. */
  readonly host: Host;
  /** In natural order of their names. */
  readonly instances: ReadonlyMap<string, Instance>;
  /** Between two looks at the servers. */
  readonly interval: Nanoseconds;
  /** How long something is wrong before anybody is woken. */
  readonly holdsFor: Nanoseconds;
  /** From the page to the first command. */
  readonly response: Distribution;
}

export class OnCall {
  private readonly network: Network;
  private readonly leadership: Leadership;
  private readonly random: Random;
  private readonly options: OnCallOptions;

  constructor(network: Network, leadership: Leadership, options: OnCallOptions) {
    this.network = network;
    this.leadership = leadership;
    this.options = options;
    this.random = network.sim.random('on_call');
    new Daemon(options.host, () => this.watch());
  }

  private get leader(): string {
    return this.leadership.leader.server.name;
  }

  private *watch(): Process {
    const { sim } = this.network;
    const { interval, holdsFor } = this.options;
    let trouble = null as Trouble;
    let since = 0;
    yield sim.hold(Math.round(this.random.uniform() * interval));
    for (;;) {
      const began = sim.now;
      const found = diagnose(this.leader, yield* this.askAll());
      if (found?.kind !== trouble?.kind) since = began;
      trouble = found;
      if (trouble === null) this.leadership.renew();
      if (trouble !== null && began - since >= holdsFor) {
        yield* this.page(trouble);
        trouble = null;
      }
      yield sim.holdUntil(began + interval);
    }
  }

  /** All servers at once. */
  private *askAll(): Waiting<Answers> {
    const { network, options } = this;
    const { sim } = network;
    const answers = new Map<string, ServerStatus | null>();
    const answered = new Signal(sim);
    const deadline = sim.now + PATIENCE;
    let open = options.instances.size;
    const asking = function* (name: string, instance: Instance): Process {
      answers.set(name, yield* ask(network, options.host, instance, deadline));
      if (--open === 0) answered.fire();
    };
    for (const [name, instance] of options.instances) {
      answers.set(name, null); // the order is that of the names, not of the answers
      options.host.spawn(asking(name, instance));
    }
    if (open > 0) yield answered.wait();
    return answers;
  }

  /** Somebody is woken, and looks again before touching anything. */
  private *page(trouble: NonNullable<Trouble>): Waiting {
    const { sim } = this.network;
    if (trouble.kind === 'no primary') this.leadership.giveUp();
    this.say(`the on-call engineer is paged: ${trouble.kind}`);
    yield sim.hold(this.options.response.draw(this.random));
    const answers = yield* this.askAll();
    const now = diagnose(this.leader, answers);
    if (now?.kind === 'no primary') return yield* this.failOver(answers);
    this.leadership.passTo(this.leadership.leader);
    if (now === null) this.say('the on-call engineer responds; the cluster has already recovered');
    else yield* this.rejoin(now.server);
  }

  private *failOver(answers: Answers): Waiting {
    const { host, instances } = this.options;
    const { sim } = this.network;
    const chosen = fittest(answers);
    if (chosen === null)
      return this.say('the on-call engineer responds, but finds no standby to promote');
    const instance = instances.get(chosen)!;
    this.say(`the on-call engineer responds and promotes ${chosen}`);
    const deadline = sim.now + PATIENCE;
    const promote = () => instance.promote();
    if (!(yield* command(this.network, host, instance.server.host, promote, deadline))) return;
    this.leadership.passTo(instance);
    for (const [name, status] of answers) {
      const other = instances.get(name)!;
      if (name === chosen || status?.role !== 'standby') continue;
      const follow = () => other.follow(instance);
      yield* command(this.network, host, other.server.host, follow, sim.now + PATIENCE);
    }
  }

  /** A former primary loses what only it has, and follows. */
  private *rejoin(name: string): Waiting {
    const { host, instances } = this.options;
    const instance = instances.get(name)!;
    const { leader } = this.leadership;
    const machine = instance.server.host;
    this.say(`the on-call engineer responds and makes ${name} a standby of ${this.leader}`);
    const rejoining = function* (): Process {
      yield* rejoined(instance, leader, { rewind: true, copy: true });
    };
    const act = () => machine.spawn(rejoining());
    yield* command(this.network, host, machine, act, this.network.sim.now + PATIENCE);
  }

  private say(text: string): void {
    this.network.sim.trace.note('on call', text);
  }
}
