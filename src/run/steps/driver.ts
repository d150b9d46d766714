/** Takes the steps in order, as a person with one psql for each session would. */
import { definitionOf } from '../../components/faults/catalog.ts';
import type { FaultTarget } from '../../faults/fault.ts';
import { spanSuffix } from '../../faults/schedule.ts';
import { formatDuration } from '../../kernel/format.ts';
import { MILLISECOND, type Nanoseconds, type Process, toSeconds } from '../../kernel/index.ts';
import type { StepRecord, Transcribed, TranscriptEntry } from '../../measure/transcript.ts';
import type { Server } from '../../postgres/server.ts';
import type { Instance } from '../../replication/instance.ts';
import type { Scenario } from '../../scenario/model.ts';
import {
  LONGEST_STATEMENT,
  type Operation,
  type SqlStep,
  STEP_TIME,
  type Step,
} from '../../scenario/steps/model.ts';
import type { Environment } from '../../sql/compile/steps/environment.ts';
import type { WorkloadEvents } from '../../workload/events.ts';
import type { World } from '../build/world.ts';
import { splitInput } from './input.ts';
import { describeOperation, operate } from './operations.ts';
import { PsqlVariables } from './psql/variables.ts';
import { describePromotion, listReplayBlockers } from './replay-waits.ts';
import { type SessionOwner, StepSession } from './session.ts';
import type { RunningSteps } from './start.ts';
import { createEnvironment } from './system/environment.ts';
import { WaitWatch } from './wait-watch.ts';

const POLL_INTERVAL: Nanoseconds = 10 * MILLISECOND;
const FIRST_PID = 1001;

/** Called before the first step and at the end of each. It may only read, and stop the run. */
type StepWatcher = (sessions: readonly StepSession[]) => void;

export class StepDriver implements RunningSteps, SessionOwner {
  state: RunningSteps['state'] = 'running';
  step = 0;
  /** Between two steps, it may be replaced by the same scenario with further steps. */
  scenario: Scenario;
  readonly environment: Environment;
  readonly events: WorkloadEvents;
  readonly variables = new PsqlVariables();
  readonly servers: ReadonlyMap<string, Server>;
  private readonly world: World;
  private readonly sessions: StepSession[] = [];
  private readonly waits = new WaitWatch(this.sessions);
  private readonly transcript: TranscriptEntry[] = [];
  private readonly records: StepRecord[] = [];
  /** The function that ends each injected fault, by the fault's index. */
  private readonly faultEnds = new Map<number, () => boolean>();
  /** The sessions for which their standby's replay was last seen to wait. */
  private replayBlockers: readonly StepSession[] = [];
  /** The descriptions of the promotions that were pending at the end of the last step. */
  private promotions: readonly string[] = [];
  /** For each server with an unfinished command, the incarnation of the host that ran it. */
  private readonly commands = new Map<string, number>();
  private nextPid = FIRST_PID;

  constructor(world: World, scenario: Scenario, watch?: StepWatcher) {
    this.world = world;
    this.scenario = scenario;
    this.environment = createEnvironment(world, () => this.sessions);
    this.events = world.observed.workload;
    this.servers = new Map(
      [...world.cluster.instances].map(([name, { server }]) => [name, server]),
    );
    world.sim.spawn(this.run(watch));
  }

  get fields(): Transcribed {
    const hasOnlySteps = this.world.groups.length === 0;
    const { transcript, records } = this;
    return { transcript, steps: records, ...(hasOnlySteps && { hasOnlySteps }) };
  }

  assignPid(): number {
    return this.nextPid++;
  }

  private *run(watch?: StepWatcher): Process {
    const { sim } = this.world;
    yield sim.holdUntil(this.scenario.warmup);
    watch?.(this.sessions);
    // A run that the watcher stops pauses here, with its simultaneous events in the usual order.
    yield sim.hold(0);
    for (let index = 0; index < this.scenario.steps!.length; index++) {
      const step = this.scenario.steps![index]!;
      this.step = index;
      const { kind, say } = step;
      const text = this.beginStep(step);
      this.records.push({ kind, at: toSeconds(sim.now), text, ...(say && { say }) });
      if (step.kind === 'operation') yield* this.runOperation(step);
      const earliest = sim.now + (step.kind === 'wait' ? step.duration : STEP_TIME);
      yield* this.settle(earliest);
      this.notePromotions();
      // Up to here, nothing depends on the steps that follow.
      watch?.(this.sessions);
      yield sim.hold(0);
      while (this.mayWait(earliest) && this.awaitsTimer(this.scenario.steps![index + 1]))
        yield* this.settle(earliest);
      if (this.state === 'refused') return;
    }
    this.state = 'finished';
  }

  /** Returns the text of the step's record. */
  private beginStep(step: Step): string {
    switch (step.kind) {
      case 'sql':
        this.enterSql(step);
        return step.sql;
      case 'wait':
        return `wait ${formatDuration(step.duration)}`;
      case 'cancel':
        this.sessions.find(({ name }) => name === step.session)!.backend?.cancel();
        return `Ctrl+C in session ${step.session}`;
      case 'fault': {
        const fault = this.scenario.faults[step.fault]!;
        this.faultEnds.set(step.fault, this.world.injectFault(fault));
        return definitionOf(fault).begins(fault) + spanSuffix(fault.for);
      }
      case 'operation':
        return describeOperation(step);
      case 'heal':
        return this.healFaults(step.faults);
    }
  }

  /** Waits until the command returns. A server takes one command at a time. */
  private *runOperation(step: Operation): Process {
    const { sim } = this.world;
    const { host } = this.findInstance(step.server).server;
    const log = (text: string): void => sim.trace.note('steps', `${step.server}: ${text}`);
    const isBusy = (): boolean => this.commands.get(step.server) === host.incarnation;
    sim.trace.note('fault', describeOperation(step));
    if (host.state === 'off') return log('its host is off');
    if (isBusy()) return log('an earlier command is still running, so this one is skipped');

    this.commands.set(step.server, host.incarnation);
    host.spawn(this.runCommand(step, log));

    const began = sim.now;
    while (isBusy() && this.mayWait(began)) {
      yield sim.hold(POLL_INTERVAL);
      this.waits.sample();
    }
    if (isBusy()) log('the command has not returned, and the steps go on');
    else if (this.commands.has(step.server)) log('its host has lost power');
  }

  private *runCommand(step: Operation, log: (text: string) => void): Process {
    const error = yield* operate(step, (name) => this.findInstance(name));
    if (error !== null) log(error);
    this.commands.delete(step.server);
    this.endCrashes();
  }

  /** Ends the crashes whose servers all run again, since they would prolong a later crash. */
  private endCrashes(): void {
    const isRunning = (target: FaultTarget): boolean =>
      target.kind === 'server' && this.findInstance(target.server).server.isRunning;
    for (const [index, end] of this.faultEnds) {
      const fault = this.scenario.faults[index];
      if (fault?.kind === 'crash' && fault.targets.every(isRunning)) end();
    }
  }

  private findInstance(server: string): Instance {
    return this.world.cluster.instances.get(server)!;
  }

  private healFaults(indexes: readonly number[]): string {
    const texts: string[] = [];
    for (const index of indexes) {
      const text = this.world.describeEnd(this.scenario.faults[index]!);
      const hasEnded = this.faultEnds.get(index)!();
      if (hasEnded) texts.push(text);
    }
    return texts.join('; ') || 'no fault is left to heal';
  }

  private enterSql({ session: name, server, sql }: SqlStep): void {
    let session = this.sessions.find((each) => each.name === name);
    if (session === undefined) {
      session = new StepSession(name, this.findInstance(server).server, this);
      this.sessions.push(session);
    }
    for (const input of splitInput(sql)) {
      const entry: TranscriptEntry = {
        step: this.step,
        session: name,
        server: session.server.name,
        ...input,
        at: toSeconds(this.world.sim.now),
        sentAt: null,
        status: 'idle',
        endedAt: null,
        endedInStep: null,
        tag: null,
        result: null,
        error: null,
        notices: [],
        remarks: [],
        refusal: null,
        waits: [],
        reconnected: null,
      };
      this.transcript.push(entry);
      session.enqueue(entry);
    }
  }

  /** Waits until `earliest`, and then until every session is idle or blocked. */
  private *settle(earliest: Nanoseconds): Process {
    const { sim } = this.world;
    while (this.mayWait(earliest)) {
      const left = earliest - sim.now;
      const isBusy = this.sessions.some(({ pending }) => pending.length > 0);
      const interval = Math.min(left, isBusy ? POLL_INTERVAL : STEP_TIME / 2);
      yield sim.hold(left > 0 ? interval : POLL_INTERVAL);
      this.noteReplayBlockers();
      const isSettled = this.waits.sample();
      if (isSettled && sim.now >= earliest) return;
    }
  }

  private mayWait(earliest: Nanoseconds): boolean {
    return this.state !== 'refused' && this.world.sim.now < earliest + LONGEST_STATEMENT;
  }

  private noteReplayBlockers(): void {
    const { cluster, sim } = this.world;
    const blockers = [...cluster.instances.values()].flatMap((instance) =>
      listReplayBlockers(instance, this.sessions),
    );
    for (const { name, server } of blockers.filter((each) => !this.replayBlockers.includes(each)))
      sim.trace.note('steps', `${server.name}: replay is waiting for the transaction of ${name}`);
    this.replayBlockers = blockers;
  }

  private notePromotions(): void {
    const { cluster, sim } = this.world;
    const pending = [...cluster.instances.values()].flatMap(
      (instance) => describePromotion(instance, this.sessions) ?? [],
    );
    for (const text of pending) if (!this.promotions.includes(text)) sim.trace.note('steps', text);
    this.promotions = pending;
  }

  /**
   * Whether `next`, or the run's end, waits for a statement that ends by itself. pg_sleep() holds
   * up only its own session, and a connection's timeout every step but a `wait`.
   */
  private awaitsTimer(next: Step | undefined): boolean {
    return this.sessions.some(({ name, backend, silentServer }) => {
      if (silentServer !== null) return next?.kind !== 'wait';
      const isNeeded = next === undefined || (next.kind === 'sql' && next.session === name);
      return isNeeded && backend?.wait.name === 'Timeout.PgSleep';
    });
  }
}
