import pg from 'pg';
import { DIST } from '../../../scripts/shared/program.ts';
import { VERSION } from '../../../scripts/shared/provenance.ts';
import type { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import type { Job } from '../../../src/workers/tasks.ts';
import { Recorder } from '../../cli/stub.ts';
import { Pgherd, sleepingWorker, until } from './processes.ts';

/** Imports a module of the built program, so that the test has the same build as its workers. */
export function built<Module>(path: string): Promise<Module> {
  return import(new URL(path, DIST).href);
}

const { Submitter } = await built<typeof import('../../../src/workers/queue/submitter.ts')>(
  'workers/queue/submitter.js',
);

/** A queue in a database of its own, with its worker processes. */
export class Site {
  readonly url: string;
  private readonly folder: string;
  private readonly pool: pg.Pool;
  private readonly workers: Pgherd[] = [];

  /** Workers start in `folder`. */
  constructor(server: RealPostgres, name: string, folder: string) {
    server.sql('postgres', `CREATE DATABASE ${name}`);
    this.url = server.url(name);
    this.folder = folder;
    const options = '-c search_path=pgherd_queue';
    this.pool = new pg.Pool({ connectionString: this.url, options }).on('error', () => {});
  }

  worker(words = sleepingWorker(DIST)): Promise<Pgherd> {
    this.workers.push(new Pgherd([...words, this.url], this.folder));
    return this.workers.at(-1)!.prints('worker ready');
  }

  /** Submits tasks for sleeping workers. `expected` has the outcomes that they should give. */
  submit(...milliseconds: number[]) {
    const stderr = new Recorder();
    const interrupt = new AbortController();
    const submitter = new Submitter(this.url, { stderr, version: VERSION }, false);
    const tasks = milliseconds.map((seed, run) => ({ run, seed, unknown: [NaN, -0, '\0'] }));
    const job: Job = { source: { file: 'a.yaml', text: '' }, set: [], tasks, jobs: 1 };
    const hooks = { onProgress: () => {}, onDone: () => {}, signal: interrupt.signal };
    const outcomes = submitter.execute(job, hooks).finally(() => submitter.close());
    return { stderr, interrupt, outcomes, expected: tasks.map((result) => ({ result })) };
  }

  /** Returns the result of a query as `psql -At` would. */
  async sql(text: string): Promise<string> {
    const { rows = [] } = await this.pool.query({ text, rowMode: 'array' });
    return rows.map((row) => row.join('|')).join('\n');
  }

  /** Waits until one of the workers reports a running task, and returns that worker. */
  busy(workers: readonly Pgherd[]): Promise<Pgherd> {
    return until(async () => {
      const names = await this.sql("SELECT name FROM members WHERE tasks <> '{}'");
      return workers.find(({ child }) => names.includes(`(pid ${child.pid})`));
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.pool.end(), ...this.workers.map((each) => each.stop('SIGKILL'))]);
  }
}
