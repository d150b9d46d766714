/** Writes the Trace Event Format (Chrome's JSON), which Perfetto and Chrome's DevTools open. */
import type { Nanoseconds } from '../../kernel/time.ts';

type Args = Readonly<Record<string, unknown>>;

/** A period on a track. Its children lie within it, in order, and do not overlap. */
export interface Slice {
  name: string;
  category: string;
  from: Nanoseconds;
  to: Nanoseconds;
  args?: Args;
  children?: Slice[];
}

/** A thread of the trace. `end` is the end of its last slice. */
interface Lane {
  pid: number;
  tid: number;
  end: Nanoseconds;
}

export class ChromeTrace {
  private readonly events: string[] = [];
  private readonly processes = new Map<string, number>();
  private readonly tracks = new Map<string, Lane[]>();
  /** Perfetto needs thread ids to be unique across processes, so both share one sequence. */
  private lastId = 0;

  /** Returns the id of the process with this name. Processes are shown in order of first use. */
  process(name: string): number {
    const known = this.processes.get(name);
    if (known !== undefined) return known;
    const pid = ++this.lastId;
    this.processes.set(name, pid);
    this.metadata('process_name', pid, 0, { name });
    this.metadata('process_sort_index', pid, 0, { sort_index: pid });
    return pid;
  }

  /** Adds a slice. If it overlaps an earlier one, it goes to another thread of the same name. */
  slice(pid: number, track: string, slice: Slice): void {
    const lane = this.laneAt(pid, track, slice.from);
    lane.end = slice.to;
    this.nested(lane, slice);
  }

  instant(pid: number, track: string, name: string, at: Nanoseconds): void {
    const { tid } = this.laneAt(pid, track, at);
    this.add({ ph: 'I', s: 't', name, cat: track, pid, tid, ts: microseconds(at), args: {} });
  }

  counter(pid: number, name: string, at: Nanoseconds, value: number): void {
    this.add({ ph: 'C', name, cat: 'series', pid, tid: 0, ts: microseconds(at), args: { value } });
  }

  /** Returns the file, with one event per line. */
  render(metadata: Args): string {
    const head = `"displayTimeUnit":"ms","metadata":${JSON.stringify(metadata)}`;
    return `{"traceEvents":[\n${this.events.join(',\n')}\n],${head}}\n`;
  }

  private nested(lane: Lane, { name, category, from, to, args = {}, children = [] }: Slice): void {
    const { pid, tid } = lane;
    const [ts, dur] = [microseconds(from), microseconds(to) - microseconds(from)];
    this.add({ ph: 'X', name, cat: category, pid, tid, ts, dur, args });
    for (const child of children) this.nested(lane, child);
  }

  private laneAt(pid: number, track: string, at: Nanoseconds): Lane {
    const key = `${pid} ${track}`;
    const lanes = this.tracks.getOrInsert(key, []);
    const free = lanes.find(({ end }) => end <= at);
    if (free) return free;
    const lane = { pid, tid: ++this.lastId, end: 0 };
    lanes.push(lane);
    this.metadata('thread_name', pid, lane.tid, { name: track });
    return lane;
  }

  private metadata(name: string, pid: number, tid: number, args: Args): void {
    this.add({ ph: 'M', name, cat: '__metadata', pid, tid, ts: 0, args });
  }

  private add(event: Args): void {
    this.events.push(JSON.stringify(event));
  }
}

/** Rounds, because with fractions `ts + dur` can put a child's end after its parent's. */
function microseconds(time: Nanoseconds): number {
  return Math.round(time / 1000);
}
