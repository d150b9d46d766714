/** Settles the outcome of sessions that wake together, and so race on a real server. */

interface Timed {
  readonly results: readonly ({ readonly endedAt: number } | null)[];
}

/** An interleaving with a race is repeated until one outcome has occurred this often. */
const RACE_VOTES = 3;

/** Records an interleaving. If its sessions race, the result is its most frequent outcome. */
export async function recordUsualOutcome<Run extends Timed>(
  record: () => Promise<Run>,
): Promise<Run> {
  const votes = new Map<string, number>();
  for (;;) {
    const recording = await record();
    if (votes.size === 0 && !hasRace(recording)) return recording;
    const outcome = JSON.stringify(recording);
    votes.set(outcome, (votes.get(outcome) ?? 0) + 1);
    if (votes.get(outcome) === RACE_VOTES) return recording;
  }
}

/** Whether two statements waited at the same time, so that one step may have woken both. */
function hasRace({ results }: Timed): boolean {
  let waitsUntil = 0;
  for (const [index, result] of results.entries()) {
    if (result === null || result.endedAt === index) continue;
    if (index < waitsUntil) return true;
    waitsUntil = result.endedAt;
  }
  return false;
}
