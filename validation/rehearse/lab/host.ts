/** A host is a network namespace and the processes in it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { system } from './isolation.ts';
import { type Network, portOf } from './network.ts';
import { type Command, type HostPlan, LAB } from './protocol.ts';

export interface RealProcess {
  readonly pid: number;
  readonly isPostgres: boolean;
  readonly session: number;
  /** Its command line. That of a backend names its user. */
  readonly words: readonly string[];
}

export type Selection = (each: RealProcess) => boolean;

const AS_POSTGRES = ['setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups'];

export class Host {
  readonly plan: HostPlan;
  isOn = false;
  isFrozen = false;
  private readonly network: Network;
  private readonly searchPath: string;
  /** The inode of its network namespace. */
  private namespace = 0;

  constructor(plan: HostPlan, network: Network, searchPath: string) {
    this.plan = plan;
    this.network = network;
    this.searchPath = searchPath;
    this.powerOn();
  }

  get isUp(): boolean {
    return this.isOn && !this.isFrozen;
  }

  powerOn(): void {
    const { home } = this.plan;
    rmSync(`${home}/run`, { recursive: true, force: true });
    system(`install -d -o postgres -m 700 ${home} ${home}/data ${home}/socket ${home}/run`);
    this.network.attach(this.plan);
    this.namespace = statSync(`/run/netns/${portOf(this.plan)}`).ino;
    this.isOn = true;
  }

  /** The link goes before the processes do, so that no peer learns of their end. */
  powerOff(): void {
    this.signal('SIGSTOP');
    this.network.detach(this.plan);
    this.signal('SIGKILL');
    this.isOn = false;
  }

  /** Starts a command in a session of its own. With `pipe`, the caller talks to it. */
  spawn(command: Command, log: string, talks?: 'pipe'): ChildProcess {
    const { home } = this.plan;
    const output = openSync(`${LAB}/logs/${log}.log`, 'a');
    const user = command.needsRoot ? [] : AS_POSTGRES;
    const words = [`--net=/run/netns/${portOf(this.plan)}`, ...user, ...command.words];
    const child = spawn('nsenter', words, {
      cwd: home,
      detached: true,
      stdio: [talks ?? 'ignore', talks ?? output, output],
      env: {
        PATH: this.searchPath,
        HOME: home,
        USER: 'postgres',
        TMPDIR: `${home}/run`,
        XDG_RUNTIME_DIR: `${home}/run`,
        PGDATA: `${home}/data`,
        PGGSSENCMODE: 'disable',
        ...command.environment,
      },
    });
    closeSync(output);
    return child;
  }

  /** Returns whether the command succeeded. */
  async run(command: Command): Promise<boolean> {
    const [status] = await once(this.spawn(command, `${this.plan.name}.commands`), 'exit');
    return status === 0;
  }

  /** /proc lists only the lab's PID namespace, so no other process can be found here. */
  processes(): RealProcess[] {
    if (!this.isOn) return [];
    const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
    return pids.flatMap((pid) => {
      try {
        if (statSync(`/proc/${pid}/ns/net`).ino !== this.namespace) return [];
        const [head = '', tail = ''] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ');
        const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split(' ');
        const session = Number(tail.split(' ')[3]);
        return [{ pid, isPostgres: head.endsWith('(postgres'), session, words }];
      } catch {
        return []; // It has ended meanwhile.
      }
    });
  }

  /** Looks twice, because a process may fork while the others get the signal. */
  signal(signal: NodeJS.Signals, selects: Selection = () => true): void {
    for (let look = 0; look < 2; look++) {
      for (const { pid } of this.processes().filter(selects)) {
        try {
          process.kill(pid, signal);
        } catch {
          // It has ended meanwhile.
        }
      }
    }
  }
}
