/**
 * Identifies a task by all that decides its outcome, without loading its scenario. Fields of jobs,
 * tasks and runs are part of a key unless they are left out here by name.
 */
import { createHash } from 'node:crypto';
import { resultWarning } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Planned } from '../../sql/compile/request.ts';
import { contentId } from '../encoding.ts';
import type { Source } from '../model.ts';
import type { Job } from '../tasks.ts';

/** Returns the key of each task of a job whose source has been loaded. */
export function taskKeys(job: Job, build: string): string[] {
  const { source, set, tasks, runs, jobs: _, continuesAfterErrors: __, ...options } = job;
  const shared = [build, { ...options, history: options.history ?? null }];
  const files = [...(source.files ?? [])].map(([name, read]) => [name, read.ok && read.text]);
  const named = contentId([source.file, files]);
  const written = contentId([named, source.text, set]);
  return tasks.map(({ run, text, ...task }) => {
    const resolved = text === undefined ? runs?.[run]?.run : undefined;
    const input = text === undefined ? [written, run] : [named, hashOf(text), run];
    return contentId([shared, resolved ? runId(resolved) : input, task]);
  });
}

const runIds = new WeakMap<Run, string>();

/**
 * Identifies a resolved run, whatever its place in the file and whatever the other variants are. A
 * result holds no location, and the checks that name another run are decided after the simulation.
 * The values give the order of the scenario's Maps, and `planHashes` covers its plans.
 */
function runId(run: Run): string {
  const known = runIds.get(run);
  if (known !== undefined) return known;
  const { locate: _, references: __, written: ___, warnings, scenario, ...rest } = run;
  const unplanned = { ...scenario, workload: { ...scenario.workload, plans: null } };
  const id = contentId([rest, unplanned, warnings.map(resultWarning)]);
  runIds.set(run, id);
  return id;
}

/** The hashes of a source's plans, by their keys in the plan cache. */
export type PlanHashes = ReadonlyMap<string, string>;

const hashes = new WeakMap<Planned, string>();

/**
 * Returns the hashes of the plans that a source has so far. They are stored with an outcome and not
 * in its key, because a study adds the plans of other candidates as it goes.
 */
export function planHashes({ plans }: Source): PlanHashes {
  return new Map(
    [...(plans ?? [])].map(([key, planned]) => {
      if (!hashes.has(planned)) hashes.set(planned, hashOf(JSON.stringify(planned)));
      return [key, hashes.get(planned)!];
    }),
  );
}

/** Whether every request that both have was answered with the same plans. */
export function plansAgree(stored: PlanHashes, current: PlanHashes): boolean {
  return [...stored].every(([key, hash]) => (current.get(key) ?? hash) === hash);
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 32);
}
