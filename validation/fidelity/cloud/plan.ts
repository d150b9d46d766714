/** The cloud section as a job for each point. */
import { failure, type Job, type Planned } from '../jobs/job.ts';
import { CLOUD_POINTS } from './points.ts';
import { recorded, writeRecords } from './record.ts';
import type { PointRecord } from './score.ts';

/** Finishing stores the records and returns Markdown. A point that throws keeps its old record. */
export function planCloud(): Planned<string> {
  const jobs = CLOUD_POINTS.map(({ name }): Job => {
    return { section: 'cloud', name, cost: 8, task: 'recordPoint', given: [name] };
  });
  return {
    jobs,
    finish(outcomeOf) {
      const records = { ...recorded() };
      const notes: string[] = [];
      for (const job of jobs) {
        const outcome = outcomeOf<PointRecord>(job);
        if ('value' in outcome) records[job.name] = outcome.value;
        else notes.push(`\`${job.name}\` is not from this run. ${failure(outcome.error)}\n`);
      }
      return [writeRecords(records), ...notes].join('\n');
    },
  };
}
