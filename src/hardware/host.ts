import {
  MICROSECOND,
  type Nanoseconds,
  type Process,
  ProcessGroup,
  type ProcessId,
  Signal,
  type Simulation,
} from '../kernel/index.ts';
import { WallClock } from './clock.ts';
import type { Cores, Scheduler } from './cores/cores.ts';
import { EevdfCores } from './cores/eevdf-cores.ts';
import { FifoCores } from './cores/fifo-cores.ts';
import { FREE_SWITCHING, type SwitchCosts } from './cores/switch-costs.ts';
import type { Disk } from './disk.ts';
import { Memory } from './memory.ts';

/*
 * A machine: cores under a time-slicing scheduler, memory, one volume, one network interface, and
 * the processes that run on it. Real machines are virtual machines mostly: they lose power (or are
 * reset by a watchdog or a STONITH device), and the hypervisor may stop and continue them.
 *
 * Kept: what ends with the power (all processes, at one instant, whatever was only in memory) and
 * what stays (the volume); a pause, in which no process takes a step but timers run out;
 * containers, which have a name and a network of their own and share the rest with their machine.
 * Left out: NUMA, hyper-threads that slow each other, CPU credits (T instances run in unlimited
 * mode, where credits cost money and not time), the time a boot takes (whoever switches the power
 * on knows it).
 */

/** A round trip through the loopback interface takes 20 to 50 us, beside what processes compute. */
const LOOPBACK_DELAY = 15 * MICROSECOND;

/** The three states of a machine; processes take steps in `up` only. */
export type HostState = 'up' | 'paused' | 'off';

interface Place {
  readonly name: string;
  readonly zone: string;
  /** Its number among all hosts, in the natural order of their names: what trace events carry. */
  readonly index: number;
}

/** A container's machine; it goes with that one's power and pauses. */
export interface ContainerOptions extends Place {
  readonly machine: Host;
}

export interface HostOptions extends Place {
  readonly cores: number;
  readonly memoryBytes: number;
  /** vm.overcommit_memory = 2: the kernel refuses memory rather than kill for it. */
  readonly strictMemory?: boolean;
  readonly disk: Disk;
  readonly nicBitsPerSecond: number;
  /** What it may send at while it has credits; the same if not given. */
  readonly nicBurstBitsPerSecond?: number;
  /** From one process to another of this machine by the loopback interface; 15 us if not given. */
  readonly loopbackDelay?: Nanoseconds;
  /** How long a process keeps a core while others wait; Linux's own rule if not given. */
  readonly slice?: Nanoseconds;
  /** Who deals out the cores; `fifo` if not given. */
  readonly scheduler?: Scheduler;
  /** Of `eevdf`: its feature DELAY_ZERO; on if not given, as in Linux. */
  readonly delayZero?: boolean;
  /** What changing from one process to another costs; nothing if not given. */
  readonly switching?: SwitchCosts;
  /** CPU times of agents and their stores, as a multiple of the usual ones; 1 if not given. */
  readonly agentFactor?: number;
}

export class Host {
  readonly name: string;
  readonly zone: string;
  readonly index: number;
  /** What it runs on: itself, unless it is a container. */
  readonly machine: Host;
  cores: number;
  memoryBytes: number;
  readonly memory: Memory;
  readonly nicBitsPerSecond: number;
  readonly nicBurstBitsPerSecond: number;
  readonly loopbackDelay: Nanoseconds;
  readonly agentFactor: number;
  readonly cpu: Cores;
  readonly disk: Disk;
  readonly clock: WallClock;
  /** For what belongs to the machine itself; a server has a group of its own by `newGroup`. */
  readonly group: ProcessGroup;
  /** Fired after each change of `state`. */
  readonly changed: Signal;
  state: HostState = 'up';
  bootedAt: Nanoseconds;
  /** Grows with each loss of power: what an earlier incarnation left behind is void. */
  incarnation = 0;
  private readonly sim: Simulation;
  private readonly groups: ProcessGroup[] = [];
  private readonly stopped = new Set<ProcessGroup>(); // paused by themselves; asked, never iterated
  private readonly powerOffListeners: (() => void)[] = [];
  private readonly powerOnListeners: (() => void)[] = [];
  private readonly reachabilityListeners: ((reachable: boolean) => void)[] = [];
  /** How many keep the machine off, and how many of them its electricity. */
  private keptOff = 0;
  private powerCuts = 0;
  /** Who kept a machine off that has been replaced has no say over the new one. */
  private replacements = 0;

  constructor(sim: Simulation, options: HostOptions | ContainerOptions) {
    this.sim = sim;
    this.name = options.name;
    this.zone = options.zone;
    this.index = options.index;
    const shared = 'machine' in options ? options.machine : null;
    const given = shared ?? (options as HostOptions);
    this.machine = shared ?? this;
    this.cores = given.cores;
    this.memoryBytes = given.memoryBytes;
    this.nicBitsPerSecond = given.nicBitsPerSecond;
    this.nicBurstBitsPerSecond = given.nicBurstBitsPerSecond ?? given.nicBitsPerSecond;
    this.loopbackDelay = given.loopbackDelay ?? LOOPBACK_DELAY;
    this.agentFactor = given.agentFactor ?? 1;
    this.disk = given.disk;
    this.clock = shared?.clock ?? new WallClock(sim);
    this.memory = shared?.memory ?? memoryOf(options as HostOptions);
    this.cpu = shared?.cpu ?? coresOf(sim, options as HostOptions);
    this.changed = new Signal(sim);
    this.bootedAt = sim.now;
    this.group = this.newGroup();
    if (shared) this.followMachine();
  }

  private followMachine(): void {
    const { machine } = this;
    machine.onPowerOff(() => this.powerOff());
    machine.onPowerOn(() => this.powerOn());
    machine.onReachabilityChange((reachable) => {
      if (machine.state !== 'off') reachable ? this.resume() : this.pause();
    });
  }

  /** A group whose processes can be killed or paused apart, and share the fate of the machine. */
  newGroup(): ProcessGroup {
    const group = new ProcessGroup(this.sim);
    if (this.state === 'paused') group.freeze();
    this.groups.push(group);
    return group;
  }

  /** A process of this machine starts; to start one without power is a fault of the model. */
  spawn(body: Process, group: ProcessGroup = this.group): ProcessId {
    if (this.state === 'off') throw new Error(`${this.name} is off and cannot start a process`);
    return this.sim.spawn(body, group);
  }

  /** Called at each loss of power, after the processes have gone, in the order of registration. */
  onPowerOff(listener: () => void): void {
    this.powerOffListeners.push(listener);
  }

  /** Called when the machine is up again, in the order of registration: what starts at boot. */
  onPowerOn(listener: () => void): void {
    this.powerOnListeners.push(listener);
  }

  /** Called when the machine begins or ceases to answer packets: power and pauses. */
  onReachabilityChange(listener: (reachable: boolean) => void): void {
    this.reachabilityListeners.push(listener);
  }

  /**
   * All processes end at this instant, in the order of their creation within each group. Of a
   * container the machine goes on, and with it what is in the system's cache.
   */
  powerOff(): void {
    if (this.state === 'off') return;
    this.state = 'off';
    this.incarnation++;
    this.stopped.clear();
    for (const group of this.groups) group.kill();
    if (this.machine === this) this.disk.powerOff();
    for (const listener of this.powerOffListeners) listener();
    this.announce();
  }

  /**
   * The machine becomes one of another size, with the same volume: it is off, and what was on its
   * cores when it went off is over. Its scheduler keeps the slice that it had.
   */
  resize(cores: number, memoryBytes: number): void {
    if (this.machine !== this) throw new Error(`${this.name} is a container and has no size`);
    if (this.state !== 'off') throw new Error(`${this.name} is not off and cannot change its size`);
    this.cores = cores;
    this.memoryBytes = memoryBytes;
    this.memory.resize(memoryBytes);
    this.cpu.resize(cores);
  }

  powerOn(): void {
    if (this.state !== 'off') return;
    this.state = 'up';
    this.bootedAt = this.sim.now;
    for (const group of this.groups) group.thaw();
    for (const listener of this.powerOnListeners) listener();
    this.announce();
  }

  /** Without electricity whatever manages the machine is off too. */
  get hasElectricity(): boolean {
    return this.powerCuts === 0;
  }

  /** Takes the power away; the machine boots when everybody who did has called the result. */
  cutPower(): () => void {
    this.powerCuts++;
    const release = this.keepOff();
    const { replacements } = this;
    return () => {
      if (replacements === this.replacements) this.powerCuts--;
      release();
    };
  }

  /** Off until the result is called, and everybody else's who keeps it off. */
  keepOff(): () => void {
    this.keptOff++;
    this.powerOff();
    const { replacements } = this;
    return () => {
      if (replacements === this.replacements && --this.keptOff === 0) this.powerOn();
    };
  }

  /** Another machine boots in its place, with its name and address and the same volume. */
  replace(): void {
    this.powerOff();
    this.replacements++;
    this.keptOff = 0;
    this.powerCuts = 0;
    this.powerOn();
  }

  /** Reset: off at once, and up again after the time that a boot takes. */
  reset(bootTime: Nanoseconds): void {
    const { sim } = this;
    const boot = this.keepOff();
    const booting = function* (): Process {
      yield sim.hold(bootTime);
      boot();
    };
    sim.spawn(booting());
  }

  /**
   * The hypervisor stops the machine: no process takes a step, what is on its way arrives and
   * waits, deadlines pass. With a group, only that is stopped, as by SIGSTOP.
   */
  pause(group?: ProcessGroup): void {
    if (this.state === 'off') return;
    if (group) {
      this.stopped.add(group);
      group.freeze();
    } else if (this.state === 'up') {
      this.state = 'paused';
      for (const each of this.groups) each.freeze();
      this.announce();
    }
  }

  /** Ends a pause; a group that was paused by itself goes on only when that pause ends too. */
  resume(group?: ProcessGroup): void {
    if (group) {
      this.stopped.delete(group);
      if (this.state === 'up') group.thaw();
    } else if (this.state === 'paused') {
      this.state = 'up';
      for (const each of this.groups) if (!this.stopped.has(each)) each.thaw();
      this.announce();
    }
  }

  private announce(): void {
    for (const listener of this.reachabilityListeners) listener(this.state === 'up');
    this.changed.fire();
  }
}

function memoryOf({ memoryBytes, strictMemory }: HostOptions): Memory {
  return new Memory({ bytes: memoryBytes, strict: strictMemory ?? false });
}

function coresOf(sim: Simulation, options: HostOptions): Cores {
  const { name, cores, switching = FREE_SWITCHING, scheduler = 'fifo' } = options;
  const { slice = schedulerSlice(cores), delayZero = true } = options;
  const random = () => sim.random(`hosts/${name}/cores`);
  if (scheduler === 'eevdf') {
    return new EevdfCores(sim, cores, { slice, delayZero }, switching, random());
  }
  return new FifoCores(sim, cores, slice, switching, switching.interruption > 0 ? random() : null);
}

/**
 * How long Linux lets a process run while others wait for its core: 0.75 ms, scaled by
 * 1 + floor(log2(cores)), cores counted up to 8, hence 3 ms from 8 cores on
 * (kernel/sched/fair.c: `sysctl_sched_min_granularity`, since 6.6 `sysctl_sched_base_slice`, and
 * `get_update_sysctl_factor` under SCHED_TUNABLESCALING_LOG, the default).
 */
export function schedulerSlice(cores: number): Nanoseconds {
  const log2 = 31 - Math.clz32(Math.min(Math.max(1, Math.floor(cores)), 8));
  return 750 * MICROSECOND * (1 + log2);
}
