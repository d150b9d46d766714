import { describe, expect, it } from 'vitest';
import { readBugs } from '../../scripts/planted/bugs.ts';
import { PlantedBugs, type Verdict } from '../../scripts/planted/planted.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';

const planted = await PlantedBugs.of(readBugs());

/** The outcomes of the schedules without bugs, which several bugs share. */
const sound = new Map<string, Verdict>();

function withoutBugs(cluster: string, schedule: number): Verdict {
  const key = `${cluster} ${schedule}`;
  return sound.getOrInsertComputed(key, () => planted.attempt(null, cluster, schedule));
}

describe('each planted bug is found by its schedule, which passes without it', () => {
  it('are at least 40', () => {
    expect(planted.bugs.length).toBeGreaterThanOrEqual(40);
  });

  it.each(sampleOf(planted.bugs, 3))('$name', (bug) => {
    const { by, schedule } = bug.found!;
    expect(withoutBugs(bug.cluster, schedule)).toBeNull();
    expect(planted.attempt(bug, bug.cluster, schedule)?.by).toBe(by);
  });
});
