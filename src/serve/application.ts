/** Tests an application on a served cluster: waits until it works, injects faults, and judges. */
import { type Nanoseconds, SECOND } from '../kernel/time.ts';
import type { Cluster, ResultOf, WaitUntil } from './cluster.ts';
import { faultsOfTest } from './given-faults.ts';
import { commandRequests, type Launched, type LaunchOptions, launch } from './processes.ts';
import { latestSuccesses } from './requests/recovery.ts';
import { type Habits, Trial } from './requests/trial.ts';
import { judgeTermination } from './result/checks.ts';
import { doubtOfRecovery, type Evidence, hasRecovered, SETTLE } from './result/evidence.ts';
import { describeFailures, findLostChannel } from './result/request-checks.ts';
import type { Exit, ServeResult } from './result/result.ts';

export interface TestOptions extends LaunchOptions {
  /** Lets an application that has recovered run until it exits by itself. */
  readonly untilExit?: boolean | undefined;
  /** The shell command of a request. */
  readonly request?: string | undefined;
  /** Gets a sentence whenever the requests keep failing before any fault. */
  readonly onSlowStart?: ((text: string) => void) | undefined;
  /** What healthy requests did in an earlier test. */
  readonly habits?: Habits | undefined;
  /** Injects faults instead of the scenario's. Returns false if it has injected none. */
  readonly provoke?: (trial: Trial, waitUntil: WaitUntil) => Promise<boolean>;
  /** Asked while the test runs. Once it returns true, the test ends without waiting further. */
  readonly endsEarly?: (evidence: Evidence) => boolean;
  /** Called at the end of the test, before the application is stopped. */
  readonly onEnd?: (resultOf: ResultOf) => void;
}

/** An application that does not work after this long, or after `--wait`, is not tested. */
const LONGEST_START = { withRequests: 180 * SECOND, without: 60 * SECOND } as const;
const SLOW_START_MILLISECONDS = 20_000;

/**
 * `command` is the program with its arguments, and may be empty if there are requests. Returns null
 * if the test was interrupted.
 */
export async function testApplication(
  cluster: Cluster,
  command: readonly string[],
  options: TestOptions,
): Promise<ServeResult | null> {
  const { request, interrupted } = options;
  let application: Launched | null = null;
  let exitOf = (): Exit | null => application?.exit ?? null;
  let hasEndedEarly = false;
  const isCutShort = (): boolean => {
    hasEndedEarly ||= options.endsEarly?.(cluster.evidence(null, trial?.evidence)) ?? false;
    return hasEndedEarly || exitOf() !== null || interrupted.aborted;
  };
  const waitUntil: WaitUntil = async (isDone) =>
    (await cluster.waitUntil(() => isCutShort() || isDone())) && !isCutShort();

  const begin = cluster.faults.expect();
  const send = request === undefined ? null : commandRequests(cluster, request);
  const trial: Trial | null = send && new Trial(cluster, send, waitUntil, options.habits);
  const reminder = setInterval(() => {
    const { hasBegun = true, sent = [] } = trial?.evidence ?? {};
    const how = hasBegun || latestSuccesses(sent, 0).length > 0 ? '' : describeFailures(sent);
    if (how !== '') options.onSlowStart?.(`Waiting for the requests to succeed${how}.`);
  }, SLOW_START_MILLISECONDS);
  try {
    cluster.prolongStaleNames();
    if (command.length > 0) await trial?.probeWithoutApplication();
    application = command.length > 0 ? await launch(cluster, command, options) : null;
    // A script may leave the application in the background, but not in a group of its own.
    const isInBackground = (): boolean =>
      application?.exit?.status === 0 && application.isRunning();
    if (trial) exitOf = () => (isInBackground() ? null : (application?.exit ?? null));

    if (await waitForWork(cluster, trial, waitUntil)) {
      begin(options.provoke ? [] : faultsOfTest(cluster));
      const isProvoked = trial && options.provoke ? await options.provoke(trial, waitUntil) : true;
      if (isProvoked) await waitForEnd(cluster, trial, waitUntil, options.untilExit);
    }
  } finally {
    clearInterval(reminder);
    trial?.stop();
  }

  const exit = application ? exitOf() : undefined;
  const resultOf = interrupted.aborted ? null : await cluster.stop(exit);
  const result = resultOf?.(trial?.evidence) ?? null;
  if (resultOf) options.onEnd?.(resultOf);
  const isSignalled = application?.exit === null;
  if (result && isSignalled) cluster.resume();
  await application?.stop();

  if (interrupted.aborted) return null;
  if (result === null || application === null || exit !== null || trial) return result;
  return judgeTermination(result, application.exit, isSignalled);
}

/** Waits until the application works. Returns false if it never does. */
export async function waitForWork(
  cluster: Cluster,
  trial: Trial | null,
  waitUntil: WaitUntil,
): Promise<boolean> {
  const { account } = cluster;
  const longest = LONGEST_START[trial ? 'withRequests' : 'without'];
  const deadline = cluster.now + Math.max(longest, cluster.patience);
  if (trial) return trial.begin(deadline);
  return (await waitUntil(() => account.isWorking || cluster.now > deadline)) && account.isWorking;
}

/** Waits until the application has recovered or has had its time, and its data has settled. */
export async function waitForEnd(
  cluster: Cluster,
  trial: Trial | null,
  waitUntil: WaitUntil,
  untilExit = false,
): Promise<void> {
  const isOver = (): boolean => {
    const evidence = cluster.evidence(null, trial?.evidence);
    const { now, calmSince } = evidence;
    if (calmSince === null) return now > cluster.faults.endAt + cluster.recoveryBound;

    const isLate = now >= deadlineOf(evidence, calmSince);
    if (!hasRecovered(evidence)) return isLate;
    const isOpen = doubtOfRecovery(evidence) ?? findLostChannel(evidence);
    const isDone = isLate || !isOpen;
    return !untilExit && isDone && now >= cluster.mayFailOverUntil;
  };
  // The last open requests can still fail, and the test then goes on.
  while ((await waitUntil(isOver)) && trial && !(await trial.endIf(isOver)));

  const evidence = cluster.evidence(null, trial?.evidence);
  const { now, calmSince, patience } = evidence;
  const isWorking = hasRecovered(evidence);
  await trial?.settle(isWorking && calmSince !== null ? calmSince + patience : now);
}

/** An application that has just begun to work at the end of its time may show that this lasts. */
function deadlineOf(evidence: Evidence, calmSince: Nanoseconds): Nanoseconds {
  const { account, requests, patience } = evidence;
  const usual = calmSince + patience;
  const workingSince = requests
    ? latestSuccesses(requests.sent, calmSince)[0]?.at
    : account.successes[account.operation].firstSince(calmSince);
  const isInTime = workingSince !== undefined && workingSince <= usual;
  return isInTime ? Math.max(usual, workingSince + 2 * SETTLE) : usual;
}
