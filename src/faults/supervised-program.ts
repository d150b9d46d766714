/**
 * A process under systemd, runit, Docker or the kubelet, which starts it again after it has died,
 * and may end it when it hangs.
 *
 * Left out: systemd's start limit, Docker's back-off, the timeout of a probe, and the orderly stop
 * that systemd grants the Postgres of a dead agent, which is a crash here.
 */
import { BackOff } from '../ha/cloudnative-pg/back-off.ts';
import { Daemon } from '../ha/daemon.ts';
import type { Host } from '../hardware/host.ts';
import { once } from '../hardware/service.ts';
import { type Nanoseconds, type Process, type ProcessGroup, SECOND } from '../kernel/index.ts';
import { type LivenessProbe, START_TIME, type SupervisionRule } from './supervision-rule.ts';
import { CRASH_LOOP, type FaultWorld, type Program } from './world.ts';

export interface SupervisedOptions {
  /** The name by which a fault targets it. */
  readonly name: string;
  readonly program: Program;
  readonly rule: SupervisionRule;
  /** The Postgres that ends and starts with it, if any. */
  readonly child: Program | null;
}

export class SupervisedProgram implements Program {
  readonly host: Host;
  readonly group: ProcessGroup;
  readonly restart: Program['restart'];
  readonly reload?: () => void;
  readonly isDown?: () => boolean;
  private readonly world: Pick<FaultWorld, 'sim' | 'overlaps'>;
  private readonly options: SupervisedOptions;
  private readonly members: readonly Program[];
  private readonly backOff = new BackOff();
  private startedAt: Nanoseconds = 0;
  private isWaiting = false;
  /** Counts the starts, so that a pending restart notices that another has overtaken it. */
  private starts = 0;

  /** Must be created before the run begins. */
  constructor(world: Pick<FaultWorld, 'sim' | 'overlaps'>, options: SupervisedOptions) {
    const { program, child, rule } = options;
    this.world = world;
    this.options = options;
    this.host = program.host;
    this.group = program.group;
    this.restart = program.restart;
    if (program.reload) this.reload = program.reload;
    if (program.isDown) this.isDown = program.isDown;
    this.members = child ? [program, child] : [program];
    this.host.onPowerOn(() => this.boot());
    program.onExit?.(() => (child ? this.host.spawn(once(() => this.crash())) : this.exited()));
    const { livenessProbe } = rule;
    if (livenessProbe) new Daemon(this.host, () => this.probe(livenessProbe));
  }

  crash(): void {
    if (this.host.state === 'off') return;
    for (const each of this.members) {
      each.crash();
      // The successor of a hung process does not hang.
      this.host.resume(each.group);
    }
    this.exited();
  }

  start(): void {
    this.noteStart();
    for (const each of this.members) each.start();
  }

  /** Arranges the restart of a process that has ended, unless one is pending. */
  exited(): void {
    const { restartDelay, kind } = this.options.rule;
    if (restartDelay === null || this.isWaiting) return;
    this.isWaiting = true;
    const ranFor = this.world.sim.now - this.startedAt;
    const backOff = kind === 'kubernetes' ? this.backOff.next(ranFor) : 0;
    this.host.spawn(this.startAfter(restartDelay + backOff + START_TIME, this.starts));
  }

  /** Every process starts itself at boot, so one that should not is ended before it has run. */
  private boot(): void {
    this.noteStart();
    if (this.options.rule.startsAtBoot) return;
    this.log(`does not start ${this.options.name} at boot`);
    for (const each of this.members) each.crash();
  }

  private noteStart(): void {
    this.starts++;
    this.isWaiting = false;
    this.startedAt = this.world.sim.now;
  }

  private *startAfter(delay: Nanoseconds, starts: number): Process {
    const { sim, overlaps } = this.world;
    yield sim.hold(delay);
    if (starts !== this.starts || overlaps.has(CRASH_LOOP, this)) return;
    this.log(`starts ${this.options.name} again`);
    this.start();
  }

  private get isHung(): boolean {
    return !this.isWaiting && (this.group.frozen || this.options.program.isStuck?.() === true);
  }

  private *probe({ period, failureThreshold, gracePeriod }: LivenessProbe): Process {
    const { sim } = this.world;
    const { name } = this.options;
    yield sim.hold(Math.round(sim.random(`supervisor/${name}`).uniform() * period));
    for (let failures = 0; ;) {
      failures = this.isHung ? failures + 1 : 0;
      if (failures >= failureThreshold) {
        failures = 0;
        this.log(`stops ${name}, whose liveness probe has failed`);
        yield* this.terminate(sim.now + gracePeriod);
      }
      yield sim.hold(period);
    }
  }

  /** SIGTERM, which takes effect only if the process resumes, and SIGKILL at `deadline`. */
  private *terminate(deadline: Nanoseconds): Process {
    const { sim } = this.world;
    const { starts } = this;
    while (this.isHung && sim.now < deadline) {
      yield sim.holdUntil(Math.min(deadline, sim.now + SECOND));
    }
    if (starts !== this.starts || this.isWaiting) return;
    if (this.isHung || this.restart === null) this.crash();
    else this.restart();
  }

  private log(text: string): void {
    this.world.sim.trace.note('supervisor', `${this.options.rule.kind} ${text}`);
  }
}
