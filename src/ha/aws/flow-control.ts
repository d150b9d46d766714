/**
 * Flow control of an RDS Multi-AZ DB cluster: while a reader lags by more than a target, the writer
 * adds a delay at the end of each transaction (RDS User Guide, "Mitigating replica lag with flow
 * control").
 *
 * Amazon does not publish how the delay is chosen. Here it is adjusted every second, so that the
 * writer produces WAL a little more slowly than the reader replays it.
 */
import { MILLISECOND, type Nanoseconds, type Process, SECOND } from '../../kernel/index.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import type { Instance } from '../../replication/instance.ts';

const SHORTEST_DELAY = MILLISECOND;
const LONGEST_DELAY = SECOND;
/** The factor by which the delay changes in one step. */
const STEP = 1.5;
/** The share of a lagging reader's replay rate that the writer may produce. */
const ALLOWED_SHARE = 0.9;

/** Throttles whichever of `members` is the writer. Never returns. */
export function* flowControl(members: readonly Instance[], targetLag: Nanoseconds): Process {
  const { sim } = members[0]!.server.context;
  const positions = () => new Map(members.map((each) => [each, each.server.replayPosition()]));
  for (;;) {
    const before: ReadonlyMap<Instance, Lsn> = positions();
    yield sim.hold(SECOND);
    const progress = (member: Instance) => member.server.replayPosition() - before.get(member)!;
    for (const writer of members) {
      const { server } = writer;
      const isOutrun = members.some(
        (reader) =>
          lags(reader, writer, targetLag) && progress(writer) > ALLOWED_SHARE * progress(reader),
      );
      server.throttleDelay = server.state === 'primary' ? next(server.throttleDelay, isOutrun) : 0;
    }
  }
}

/** A reader that does not stream reports no lag, and so does not slow the writer. */
function lags(reader: Instance, writer: Instance, targetLag: Nanoseconds): boolean {
  if (reader.upstream !== writer || reader.server.state !== 'hot standby') return false;
  return Number.isFinite(reader.reportedLag) && reader.reportedLag > targetLag;
}

function next(delay: Nanoseconds, isOutrun: boolean): Nanoseconds {
  if (isOutrun) return Math.min(LONGEST_DELAY, Math.max(SHORTEST_DELAY, Math.round(delay * STEP)));
  return delay > SHORTEST_DELAY ? Math.round(delay / STEP) : 0;
}
