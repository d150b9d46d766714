/**
 * Takes an application through the sweep and the failures of `failures.ts`. Each test has a new
 * simulated cluster with the healthy run's data and ports, so no test inherits another's harm.
 */

import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import { counted } from '../../kernel/format.ts';
import { SECOND } from '../../kernel/time.ts';
import { type TestOptions, testApplication } from '../application.ts';
import { Cluster, type ClusterOptions } from '../cluster.ts';
import type { LaunchOptions } from '../processes.ts';
import type { Habits } from '../requests/trial.ts';
import type { ServeResult } from '../result/result.ts';
import type { Subject } from '../subject.ts';
import { planSweep, SWEEP, type SweepRow } from '../sweep/plan.ts';
import { Sweeper } from '../sweep/sweeper.ts';
import { type Batch, judgeBatch, judgeSweep, type TestedBatch } from '../sweep/verdicts.ts';
import {
  checkFailureIds,
  chooseRows,
  type Failure,
  type Findings,
  listFailures,
} from './failures.ts';
import { lastLinesOf } from './output.ts';
import { findRepeated } from './repeats.ts';
import {
  type ApplicationDrill,
  concludeDrill,
  type Row,
  rowOf,
  skippedRow,
  type Tested,
} from './rows.ts';

export interface DrillOptions extends ClusterOptions {
  /** The application with its arguments; empty if the request is all there is. */
  readonly command: readonly string[];
  readonly request: string;
  /** The ids of the failures to try; default all. */
  readonly only?: readonly string[] | undefined;
  /** The seconds for which the sweep delays an answer or refuses connections. */
  readonly stall?: number | undefined;
  readonly interrupted: AbortSignal;
  /** Where the application writes. By default, only the end of its output is kept, for each row. */
  readonly shown?: LaunchOptions | undefined;
  readonly onSlowStart: TestOptions['onSlowStart'];
  /** Returns the command line that repeats one row. */
  commandOf(id: string): string;
  /** Runs on the first cluster, before the application starts. */
  prepare(cluster: Cluster): Promise<void>;
  /** Says what is tried next, once its cluster has started. */
  onTest(text: string, cluster: Cluster): void;
  /** Gets each row as soon as it has been judged. */
  onRow(row: Row): void;
}

/** What earlier tests of the drill have shown. */
interface Known {
  readonly habits?: Habits;
  /** The rows whose harm a test need not wait for again. */
  readonly earlier?: readonly Row[];
}

const STALL_SECONDS = 5;

/** If it is interrupted, it returns the rows so far, or null during the healthy run. */
export async function drillApplication(
  subject: Subject,
  options: DrillOptions,
): Promise<ApplicationDrill | null> {
  const { only, interrupted, commandOf, stall = STALL_SECONDS } = options;
  checkFailureIds(only ?? []);
  let cluster = new Cluster(subject, options);
  let whyNotReached: string | undefined;
  /** Returns false if the drill has ended. */
  const renew = async (): Promise<boolean> => {
    if (interrupted.aborted || whyNotReached) return false;
    try {
      // The next cluster could not rely on the files of servers that have failed.
      if (cluster.failure) throw cluster.failure;
      cluster = new Cluster(subject, options, await cluster.handOver());
      await cluster.start();
    } catch (error) {
      whyNotReached = `no new cluster started: ${(error as Error).message}`;
    }
    return whyNotReached === undefined;
  };

  try {
    await cluster.start();
    await options.prepare(cluster);
    if (interrupted.aborted) return null;

    let findings = null as Findings | null;
    let planned: SweepRow[] = [];
    const healthy = await test(cluster, options, {
      async provoke({ habits }) {
        if (habits === null) return false;
        const isPooled = subject.hosts.some((name) => name.startsWith('pgbouncer.'));
        findings = { habits, readsReplicas: cluster.account.lastStandbyReadAt !== null };
        planned = chooseRows(planSweep(habits.statements, stall * SECOND, isPooled), only);
        return false;
      },
    });
    if (healthy === null) return null;
    if (findings === null) return concludeDrill(healthy, null, []);

    const { habits } = findings;
    const failures = listFailures(cluster, findings, only);
    const rows = new Map<string, Row>();
    const replay = async (
      batch: readonly SweepRow[],
      mayEndEarly: boolean,
    ): Promise<TestedBatch | null> => {
      const known = { habits, earlier: mayEndEarly ? [...rows.values()] : [] };
      return (await renew()) ? sweep(cluster, options, known, batch) : null;
    };
    const record = (row: Row): void => {
      rows.set(row.id, row);
      options.onRow(row);
    };
    for await (const row of judgeSweep(planned.filter(isApplicable), replay, commandOf))
      record(row);

    const tried = failures.filter(isApplicable);
    for (const [index, failure] of tried.entries()) {
      if (!(await renew())) break;
      options.onTest(`${index + 1} of ${tried.length}, ${failure.id}: ${failure.title}`, cluster);

      let whyUntouched: string | null = null;
      const tested = await test(cluster, options, {
        habits,
        earlier: [...rows.values()],
        async provoke(trial, waitUntil) {
          whyUntouched = await failure.provoke({ cluster, trial, waitUntil });
          return whyUntouched === null;
        },
      });
      if (tested) record(rowOf(failure, commandOf(failure.id), tested, whyUntouched));
    }

    const rowFor =
      (why?: string) =>
      (each: SweepRow | Failure): Row =>
        rows.get(each.id) ?? skippedRow(each, commandOf(each.id), whyNotReached ?? why);
    return concludeDrill(healthy, findings, [
      ...[rows.get(SWEEP) ?? []].flat(),
      ...planned.map(rowFor('the sweep ended before it')),
      ...failures.map(rowFor()),
    ]);
  } finally {
    await cluster.close();
  }
}

/** Tests `rows` as one batch. Returns null if it was interrupted. */
async function sweep(
  cluster: Cluster,
  options: DrillOptions,
  known: Known,
  rows: readonly SweepRow[],
): Promise<(Tested & TestedBatch) | null> {
  let judge: TestOptions['onEnd'];
  let batch: Batch | undefined;
  const log = logOf(cluster);
  /** The offset in the log at which each row's output begins. */
  const starts = [0];
  const tested = await test(cluster, options, {
    ...known,
    async provoke(trial, waitUntil) {
      const [first, second] = rows;
      const faults = counted(rows.flatMap((each) => each.faults).length, 'fault');
      options.onTest(second ? `Sweeping with ${faults}` : `${first?.id}: ${first?.title}`, cluster);

      const sweeper = new Sweeper({ cluster, trial, waitUntil });
      await trial.whileIdle(() => sweeper.run(rows, () => starts.push(statSync(log).size)));
      judge = (resultOf) => {
        batch = judgeBatch(sweeper, trial.evidence, resultOf);
      };
      return true;
    },
    onEnd: (resultOf) => judge?.(resultOf),
  });
  if (tested === null) return null;

  const written = readFileSync(log);
  const outputs = new Map(
    starts.map((start, i) => [rows[i]!, lastLinesOf(written.subarray(start, starts[i + 1]))]),
  );
  return { ...tested, outputs, ...(batch ?? { whole: tested.result, shares: [], suspects: [] }) };
}

function isApplicable({ obstacle }: SweepRow | Failure): boolean {
  return obstacle === null;
}

/** Runs one test. Returns null if it was interrupted. */
async function test(
  cluster: Cluster,
  { command, request, shown, interrupted, onSlowStart }: DrillOptions,
  { earlier = [], ...own }: Known & Pick<TestOptions, 'provoke' | 'onEnd'>,
): Promise<Tested | null> {
  let repeats: string | undefined;
  const log = logOf(cluster);
  const file = openSync(log, 'w', 0o600);
  const launch = shown ?? { output: file, errors: file, interrupted };
  const result: ServeResult | null = await testApplication(cluster, command, {
    request,
    onSlowStart,
    endsEarly(evidence) {
      repeats = findRepeated(earlier, evidence);
      return repeats !== undefined;
    },
    ...launch,
    ...own,
  }).finally(() => closeSync(file));
  return result && { result, output: lastLinesOf(readFileSync(log)), repeats };
}

function logOf({ sandbox }: Cluster): string {
  return sandbox.path('application.log');
}
