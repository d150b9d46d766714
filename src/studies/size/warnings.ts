/** Says what limits the trust in a search's result, and what the winner gives up. */
import { findDisk } from '../../hardware/presets/disks.ts';
import { formatPercent, formatPercentDown } from '../../kernel/format.ts';
import type { RunResult } from '../../measure/result.ts';
import { codedWarnings, type Warning, warnIf } from '../../measure/warnings.ts';
import { problemText } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { type Candidate, machineOf } from './candidate.ts';
import { standbysText } from './describe.ts';
import { GROWTH_DAYS } from './growth.ts';
import type { Plan } from './plan.ts';
import { isOpenLoop } from './requirements.ts';
import type { SizedCandidate, Winner } from './result.ts';
import { MOST_CONFIRMATIONS } from './search.ts';
import { COMMIT_LEVELS, hasDisk } from './space.ts';
import { imageShare, overstatesTraffic, trafficShare } from './traffic.ts';

/** Published peaks of Aurora and Neon are as low as this share of the simulated ones. */
const SEPARATED_PEAK = 1 / 3;

export function searchWarnings(plan: Plan, all: readonly SizedCandidate[]): Warning[] {
  const { current, requirements } = plan;
  const undecided = all.filter(({ status }) => status === 'undecided').length;
  const byDefault = requirements.find(({ origin }) => origin === 'default');
  return [
    ...warnIf(
      byDefault,
      { code: 'assumed-value' },
      `the scenario requires nothing under load, so ${byDefault?.text} was assumed; state your ` +
        "own with --slo 'latency.p99 < 20ms' or under `slo`",
    ),
    ...warnIf(
      undecided,
      { code: 'undecided' },
      `the search stopped after ${MOST_CONFIRMATIONS} confirmation runs with ${undecided} ` +
        'candidates undecided; narrow the `size` section or use --exhaustive',
    ),
    ...warnIf(
      !isOpenLoop(current.run.scenario),
      { code: 'assumed-value' },
      'closed-loop clients slow down with the server, so the load to carry is the throughput ' +
        'of the scenario as written, unless `slo` limits throughput.tps; give the clients a `rate`',
    ),
    ...warnIf(
      plan.isShortened,
      { code: 'model-limit' },
      'the scenario is too long to run for each contender, so the confirmation run and the ' +
        'written scenario are a window at its peak load, and usage is billed at that load',
    ),
    ...warnIf(
      current.machine.profile.hasOwnCosts,
      { code: 'assumed-value' },
      'the profile’s measured CPU costs apply to every instance type, as if all had that CPU',
    ),
  ];
}

export function winnerWarnings(
  plan: Plan,
  winner: Winner,
  { confirmed }: Candidate,
  all: readonly SizedCandidate[],
): Warning[] {
  const { run, result } = confirmed!;
  const { choice, load } = winner;
  const { instance, disk, memoryBytes } = machineOf(run, plan.current.primary.name);
  const isSeparated = choice.storage === 'aurora' || choice.storage === 'neon';
  const isEphemeral =
    instance && hasDisk(choice.storage) && findDisk(disk.kind)?.attached === 'local';
  return [
    ...tradeOffs(plan, winner),
    ...marginWarning(winner, all),
    ...warnIf(
      isSeparated,
      { code: 'model-limit' },
      'Aurora and Neon are two to three times too fast at saturation in the model' +
        (load!.cpu > SEPARATED_PEAK
          ? `, which ${formatPercent(load!.cpu)} CPU does not allow for`
          : ''),
    ),
    ...warnIf(
      isEphemeral && choice.replicas === 0,
      { code: 'trade-off' },
      'local drives lose their data with the host, and there is no standby',
    ),
    ...warnIf(
      instance?.cpuCredits,
      { code: 'burstable-cpu', instance: instance?.name ?? '' },
      `${instance?.name} is burstable: it was judged without burst credits, and the bill ` +
        'includes CPU time above its baseline',
    ),
    ...warnIf(
      choice.instance !== null && memoryBytes < plan.current.machine.memoryBytes / 2,
      { code: 'trade-off' },
      'the winner has much less memory than the scenario; only the statements in the workload ' +
        'were considered, so allow for reports, maintenance and a growing working set',
    ),
    ...growthWarning(plan, winner),
    ...trafficWarning(plan, run, result),
    ...runWarnings(plan, result),
  ];
}

function trafficWarning(plan: Plan, run: Run, result: RunResult): Warning[] {
  return warnIf(
    overstatesTraffic(plan, run, result),
    { code: 'inexact-cost' },
    `traffic is ${formatPercent(trafficShare(result)!)} of the bill and may be overstated: the ` +
      `run is shorter than checkpoint_timeout, and ${formatPercent(imageShare(plan, result))} of ` +
      'its WAL is full-page images, which become rarer later in a checkpoint cycle; run ' +
      'the written scenario for longer to see its bill',
  );
}

function growthWarning(
  { section, current }: Plan,
  { data: { daysUntilFull: days } }: Winner,
): Warning[] {
  return warnIf(
    days !== null && days < (section?.growth_days ?? GROWTH_DAYS),
    { code: 'disk-full', server: current.primary.name },
    `the winner’s disk is full in about ${days} days at this load; set size.growth_days to ` +
      'require a disk that lasts',
  );
}

/** The scenario's own warnings, of which an import has several per statement, get one line. */
function runWarnings({ current }: Plan, result: RunResult): Warning[] {
  const known = new Set(current.run.warnings.map(problemText));
  const added = codedWarnings(result).filter(({ text }) => !known.has(text));
  return [
    ...added,
    ...warnIf(
      added.length < result.warnings.length,
      { code: 'scenario-warnings' },
      'the scenario’s own warnings apply to the winner too; `pgherd check` lists them',
    ),
  ];
}

function tradeOffs({ current }: Plan, { choice }: Winner): Warning[] {
  const rank = (level: typeof choice.commit) => COMMIT_LEVELS.indexOf(level);
  const isComparable = choice.storage === 'local' || choice.commit === 'off';
  return [
    ...warnIf(
      choice.replicas < current.replicas,
      { code: 'trade-off' },
      `the winner has ${standbysText(choice.replicas)}, where the scenario has ${current.replicas}`,
    ),
    ...warnIf(
      isComparable && rank(choice.commit) < rank(current.commit),
      { code: 'trade-off' },
      `the winner’s commit level, ${choice.commit}, is weaker than ${current.commit}`,
    ),
    ...warnIf(
      choice.storage === 'local' && current.storage !== 'local',
      { code: 'trade-off' },
      'the winner is self-managed, and its price does not include operating the database',
    ),
  ];
}

/** A real server is as slow as `1 / high` of the simulated one, so its CPU is that much busier. */
function marginWarning({ load, cpuError }: Winner, all: readonly SizedCandidate[]): Warning[] {
  const isWithinError = (cpu: number) => cpu * cpuError.high >= 1;
  if (!isWithinError(load!.cpu)) return [];
  const [safer] = all
    .filter((each) => each.status === 'passed' && !isWithinError(each.load!.cpu))
    .sort((a, b) => a.load!.monthly! - b.load!.monthly!);
  const limit = formatPercentDown(1 / cpuError.high);
  const text =
    `the winner’s margin is inside the model’s error: at ${formatPercent(load!.cpu)} CPU, a real ` +
    'server could be saturated. ' +
    (safer ? `${safer.label} has enough margin. ` : '') +
    `Set size.max_utilization to ${limit} to require such a margin, or run \`pgherd calibrate\``;
  return [{ code: 'thin-margin', cpu: load!.cpu, text }];
}
