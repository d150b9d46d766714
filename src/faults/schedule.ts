/**
 * Schedules a run's faults. Each is a process that waits for its time or event, injects the fault,
 * and undoes it after `for`. Every start and end emits a trace event and an event log entry.
 *
 * A random start time comes from the fault's own stream, so adding a fault does not move the
 * others. A fault triggered by an event starts at that event's time, after the processes that are
 * already ready.
 */
import { distributionOf } from '../hardware/presets/laws.ts';
import { formatDuration } from '../kernel/format.ts';
import { type Nanoseconds, type Process, Signal } from '../kernel/index.ts';
import type { FaultEvents } from './events.ts';
import type { FaultStart, Timing } from './fault.ts';
import type { FaultWorld } from './world.ts';

/** The part of a fault's definition that the scheduler uses. */
export interface FaultEffect<Fault> {
  /** The event log text for the start, without a full stop: 'pg1 loses power'. */
  begins(fault: Fault): string;
  /** The event log text for the end, if the fault can be undone. Called just before the end. */
  ends?(fault: Fault, world: FaultWorld): string;
  /** Injects the fault now. Returns a function that undoes it, or null if there is none. */
  apply(world: FaultWorld, fault: Fault): (() => void) | null;
}

/** Schedules valid faults. Call before the run, so that events are counted from its start. */
export function scheduleFaults<Fault extends Timing>(
  world: FaultWorld,
  events: FaultEvents,
  faults: readonly Fault[],
  effectOf: (fault: NoInfer<Fault>) => FaultEffect<NoInfer<Fault>>,
): void {
  for (const fault of faults) {
    if (fault.start.kind === 'step') continue;
    world.sim.spawn(play(world, events, fault, effectOf(fault), cue(world, fault)));
  }
}

/**
 * Schedules further faults during a run, each for a later time than the clock and all earlier
 * faults. They precede the other events of their instant, as they would if known from the start.
 */
export function addFaults<Fault extends Timing>(
  world: FaultWorld,
  events: FaultEvents,
  faults: readonly Fault[],
  effectOf: (fault: NoInfer<Fault>) => FaultEffect<NoInfer<Fault>>,
): void {
  function* playFirst(fault: Fault): Process {
    yield world.sim.holdUntilFirst(instantOf(world, fault.start, fault.index));
    yield* endInTime(world, fault, begin(world, events, fault, effectOf(fault)));
  }
  for (const fault of faults.toReversed()) world.sim.spawnWithNewId(playFirst(fault));
}

/** The event that a fault waits for. */
interface Cue {
  readonly signal: Signal;
  given: boolean;
}

/** Starts counting a fault's trigger events. Returns null if the fault starts at a time. */
function cue(world: FaultWorld, { start }: Timing): Cue | null {
  if (start.kind !== 'event') return null;
  const topic = world.topic(start.event);
  if (!topic) throw new Error(`no event is called ${start.event}`);
  const waitedFor: Cue = { signal: new Signal(world.sim), given: false };
  let seen = 0;
  topic.observe(() => {
    if (++seen !== start.count) return;
    waitedFor.given = true;
    waitedFor.signal.fire();
  });
  return waitedFor;
}

/** Returns the end of a fault's first event, which says how long the fault lasts. */
export function spanSuffix(span: Nanoseconds | null): string {
  return span === null ? '' : ` for ${formatDuration(span)}`;
}

function* play<Fault extends Timing>(
  world: FaultWorld,
  events: FaultEvents,
  fault: Fault,
  effect: FaultEffect<Fault>,
  waitedFor: Cue | null,
): Process {
  const { sim } = world;
  if (!waitedFor) yield sim.holdUntil(instantOf(world, fault.start, fault.index));
  else if (!waitedFor.given) yield waitedFor.signal.wait();
  yield* endInTime(world, fault, begin(world, events, fault, effect));
}

/** Ends a fault. Returns false if there was nothing left to undo. */
export type EndFault = () => boolean;

/** Injects a step's fault now. It ends after its `for`, or when the result is called. */
export function injectFault<Fault extends Timing>(
  world: FaultWorld,
  events: FaultEvents,
  fault: Fault,
  effect: FaultEffect<NoInfer<Fault>>,
): EndFault {
  const end = begin(world, events, fault, effect);
  world.sim.spawn(endInTime(world, fault, end));
  return end ?? (() => false);
}

function* endInTime({ sim }: FaultWorld, fault: Timing, end: EndFault | null): Process {
  if (fault.for === null || end === null) return;
  yield sim.hold(fault.for);
  end();
}

/** Applies a fault. Returns null if it cannot be undone. */
function begin<Fault extends Timing>(
  world: FaultWorld,
  events: FaultEvents,
  fault: Fault,
  effect: FaultEffect<Fault>,
): EndFault | null {
  const { sim } = world;
  sim.trace.note('fault', `${effect.begins(fault)}${spanSuffix(fault.for)}`);
  events.beginning.emit(fault.index);
  const undo = effect.apply(world, fault);
  events.began.emit(fault.index);
  if (!undo) return null;
  let hasEnded = false;
  return () => {
    if (hasEnded) return false;
    hasEnded = true;
    const text = effect.ends?.(fault, world);
    undo();
    events.ended.emit(fault.index);
    if (text !== undefined) sim.trace.note('fault', text);
    return true;
  };
}

function instantOf(world: FaultWorld, start: FaultStart, index: number): Nanoseconds {
  if (start.kind === 'time') return start.at;
  if (start.kind !== 'drawn') return world.sim.now;
  return distributionOf(start.at).draw(world.sim.random(`faults/${index}`));
}
