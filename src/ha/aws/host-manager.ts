/**
 * What Amazon runs on the machine of an instance: it answers the control plane, keeps Postgres
 * running, and learns with each question who the writer is. A former writer that hears of another
 * one stops and becomes what the deployment makes of it.
 */
import type { Host } from '../../hardware/host.ts';
import type { Service } from '../../hardware/service.ts';
import { type Process, SECOND } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import { Daemon } from '../daemon.ts';
import type { Waiting } from '../postgres-control.ts';
import type { Deployment } from './deployment.ts';

/** From the end of Postgres to its next start. */
const RESTART_PAUSE = SECOND;

/** Whether Postgres takes sessions. */
export type Answer = boolean;

export class HostManager implements Service<Instance, Answer> {
  readonly instance: Instance;
  readonly host: Host;
  readonly group;
  private readonly daemon: Daemon;
  private readonly deployment: Deployment;
  /** Null: the machine has booted and has not been told. */
  private writer: Instance | null;
  private isBusy = false;

  constructor(instance: Instance, writer: Instance, deployment: Deployment) {
    this.instance = instance;
    this.writer = writer;
    this.deployment = deployment;
    this.host = instance.server.host;
    this.daemon = new Daemon(this.host, (begins) => this.run(begins));
    this.group = this.daemon.group;
  }

  get listening(): boolean {
    return this.daemon.isRunning;
  }

  handle(writer: Instance, respond: (answer: Answer) => void): void {
    const { server } = this.instance;
    const hasChanged = writer !== this.writer;
    this.writer = writer;
    const isFormerWriter = writer !== this.instance && server.state === 'primary';
    if (hasChanged || isFormerWriter || !server.isRunning) this.mend();
    const isUp = server.state === 'primary' || server.state === 'hot standby';
    respond(isUp && !server.group.frozen);
  }

  /** It is to be the writer; whether it is. */
  *takeOver(from: Instance): Waiting<boolean> {
    this.writer = this.instance;
    this.isBusy = true;
    const isUp = yield* this.deployment.takeOver(this.instance, from);
    this.isBusy = false;
    return isUp;
  }

  private *run(begins: 'in service' | 'restart'): Process {
    const { server, changed } = this.instance;
    this.isBusy = false;
    if (begins === 'restart') this.writer = null;
    for (;;) {
      if (!server.isRunning) yield server.context.sim.hold(RESTART_PAUSE);
      if (!server.isRunning) this.mend();
      yield changed.wait();
    }
  }

  /** The server is brought to what it should be, unless somebody is at it already. */
  private mend(): void {
    if (!this.isBusy && this.writer !== null) this.host.spawn(this.mending(), this.group);
  }

  private *mending(): Process {
    const { instance, writer, deployment } = this;
    const { server } = instance;
    if (this.isBusy || writer === null) return;
    this.isBusy = true;
    if (writer !== instance) yield* deployment.follow(instance, writer);
    else if (!server.isRunning) yield* deployment.restart(instance);
    this.isBusy = false;
  }
}
