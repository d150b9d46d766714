import { openLoop, type Request } from '../load.ts';
import type { Program } from '../program.ts';
import type { Site } from '../site.ts';

interface Boss {
  on(event: 'error', listener: (error: Error) => void): void;
  start(): Promise<unknown>;
  stop(options: object): Promise<unknown>;
  createQueue(name: string): Promise<unknown>;
  send(name: string, data: object, options: object): Promise<unknown>;
  work(name: string, options: object, handler: () => Promise<void>): Promise<unknown>;
}

/** The queues, with their weights in the load. */
const QUEUES = { mail: 6, thumbnails: 3, invoices: 1 };
const FINISHED_JOBS = 60_000;

async function startBoss(site: Site): Promise<Boss> {
  const module = await site.module<{ default: new (url: string) => Boss }>('pg-boss');
  const boss = new module.default(site.url);
  boss.on('error', (error) => process.stderr.write(`pg-boss: ${error.message}\n`));
  await boss.start();
  return boss;
}

export const PROGRAM: Program = {
  title: 'pg-boss',
  description:
    'A job queue in a partitioned table, with three queues and 60,000 finished jobs. A request ' +
    'sends a job. Four workers for each queue poll twice a second for batches of up to 20.',
  packages: { registry: 'npm', names: ['pg-boss@10.4.2'] },
  rate: 100,
  polls: true,
  log: { format: 'csvlog', sampleRate: 0.5 },
  async populate(site) {
    const boss = await startBoss(site);
    for (const name of Object.keys(QUEUES)) await boss.createQueue(name);
    await boss.stop({ graceful: false });
    // They end in the future, so that they are not archived however old the cluster is.
    site.sql(`
      INSERT INTO pgboss.job (name, data, state, started_on, completed_on, keep_until, policy)
      SELECT ('{${Object.keys(QUEUES)}}'::text[])[1 + n % 3],
        jsonb_build_object('account', n, 'note', md5(n::text)), 'completed', now(),
        now() + interval '10 years', now() + interval '10 years', 'standard'
      FROM generate_series(1, ${FINISHED_JOBS}) n`);
  },
  async start(site, rate) {
    const boss = await startBoss(site);
    const polling = { batchSize: 20, pollingIntervalSeconds: 0.5 };
    for (const name of Object.keys(QUEUES).flatMap((each) => Array<string>(4).fill(each))) {
      await boss.work(name, polling, async () => {});
    }
    const requests = Object.entries(QUEUES).map(
      ([name, weight]): Request => [
        weight,
        ({ any }) =>
          boss.send(name, { account: any(100_000), note: 'x'.repeat(32) }, { priority: any(3) }),
      ],
    );
    return openLoop(rate, requests, () => boss.stop({}));
  },
};
