import { openLoop } from '../load.ts';
import type { Program } from '../program.ts';
import type { Site } from '../site.ts';

interface Runner {
  addJob(task: string, payload: object, options?: object): Promise<unknown>;
  stop(): Promise<void>;
}

interface Worker {
  Logger: new (factory: () => () => void) => object;
  run(options: object): Promise<Runner>;
}

const LATER_JOBS = 50_000;

async function startRunner(site: Site): Promise<Runner> {
  const { Logger, run } = await site.module<Worker>('graphile-worker');
  const done = async () => {};
  return run({
    connectionString: site.url,
    concurrency: 4,
    noHandleSignals: true,
    logger: new Logger(() => () => {}),
    parsedCronItems: [],
    taskList: { mail: done, export: done, remind: done },
  });
}

export const PROGRAM: Program = {
  title: 'Graphile Worker',
  description:
    'A job queue with functions, `SKIP LOCKED` and `NOTIFY`, and 50,000 jobs that are due later. ' +
    'A request adds a job, some to serial queues, or postpones one by its key. Four workers run.',
  packages: { registry: 'npm', names: ['graphile-worker@0.16.6'] },
  rate: 50,
  polls: true,
  log: { format: 'jsonlog', sampleRate: 0.5 },
  async populate(site) {
    await (await startRunner(site)).stop();
    site.sql(`
      SELECT count(*) FROM graphile_worker.add_jobs(ARRAY(
        SELECT ('remind', json_build_object('account', n), NULL, now() + interval '10 years', 25,
          'remind-' || n, 0, NULL)::graphile_worker.job_spec
        FROM generate_series(1, ${LATER_JOBS}) n))`);
  },
  async start(site, rate) {
    const runner = await startRunner(site);
    const later = (account: number) => ({
      jobKey: `remind-${account}`,
      runAt: new Date(Date.now() + 86_400_000),
    });
    return openLoop(
      rate,
      [
        [6, ({ any }) => runner.addJob('mail', { account: any(LATER_JOBS) })],
        [2, ({ popular }) => runner.addJob('export', {}, { queueName: `team-${popular(50)}` })],
        [2, ({ popular }) => runner.addJob('remind', {}, later(popular(LATER_JOBS)))],
      ],
      () => runner.stop(),
    );
  },
};
