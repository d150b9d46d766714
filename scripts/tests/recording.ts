/** The parts of vitest that write and use the record of durations. */
import { relative } from 'node:path';
import { BaseSequencer, type Reporter, type TestSpecification } from 'vitest/node';
import { ROOT } from '../shared/source.ts';
import { readDurations, recordDurations, secondsOf } from './durations.ts';
import { KINDS, kindOf, testFiles } from './files.ts';
import { shareOf } from './sample.ts';

/** Returns a reporter that records the duration of each file that passes, with its imports. */
export function durationRecorder(): Reporter {
  const startedAt = new Map<string, number>();
  const measured = new Map<string, number>();
  return {
    onTestModuleQueued({ moduleId }) {
      startedAt.set(moduleId, performance.now());
    },
    onTestModuleEnd(module) {
      if (!module.ok()) return;
      const milliseconds = performance.now() - startedAt.get(module.moduleId)!;
      measured.set(relative(ROOT, module.moduleId), Math.ceil(milliseconds / 100) / 10);
    },
    onTestRunEnd() {
      recordDurations(testFiles(), Object.fromEntries(measured));
    },
  };
}

/**
 * Starts the longest files first, so that no worker is left alone with one at the end. The kinds
 * follow one another, because a process serves only one kind.
 */
export class LongestFirst extends BaseSequencer {
  /** Returns the files of the shard that `--shard` names. All shards have similar durations. */
  override async shard(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const { index, count } = this.ctx.config.shard!;
    const durations = readDurations();
    // Hosts may find the files in different orders, but must break ties alike.
    const byName = [...specifications].sort((a, b) => (a.moduleId < b.moduleId ? -1 : 1));
    const seconds = ({ moduleId }: TestSpecification) =>
      secondsOf(durations, relative(ROOT, moduleId));
    return [...shareOf(byName, count, index - 1, seconds)];
  }

  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const durations = readDurations();
    const seconds = (path: string) => secondsOf(durations, relative(ROOT, path));
    const rank = (path: string) => KINDS.indexOf(kindOf(path));
    return [...specifications].sort(
      ({ moduleId: a }, { moduleId: b }) => rank(a) - rank(b) || seconds(b) - seconds(a),
    );
  }
}
