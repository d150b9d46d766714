/**
 * Two laws for `run` and every study: names change no answer, and the check of the only client
 * group equals that of all clients. Names seed the random streams, so the limits are not close.
 */
import {
  compareDesigns,
  drill,
  findCapacity,
  findSize,
  simulate,
  simulateFast,
} from '../../src/index.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { CheckTally } from '../../src/testing/checks.ts';
import { oneOf } from '../../src/testing/choices.ts';
import { Hunt } from '../../src/testing/hunt.ts';
import { conduct, watched } from '../../src/testing/trial.ts';
import { finished, near } from './agreement.ts';

const PLAIN = { group: 'app', transaction: 'pay', server: 'pg1', variant: 'other' };
const MISLEADING = [
  'availability',
  'outage',
  'throughput',
  'latency',
  'errors',
  'cost',
  'lag',
  'read',
];

const STEADY = ['throughput.tps > 5', 'errors == 0', 'latency.write.p50 < 1s'];
const ON_FAILURE = ['commits.lost == 0', 'outage.write < 5s', 'outage.write < 10min'];

/** The costly update gives the scenario a low capacity, which is cheap to find. */
function scenarioOf({ group, transaction, server }, slo: string[]) {
  const script =
    '\\set id random(1, 100000)\n' +
    'UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :id;';
  const connect = { hosts: 'all', target_session_attrs: 'read-write', connect_timeout: 2 };
  return {
    duration: '10s',
    postgresql: { checkpoint_timeout: '30s' },
    hardware: {
      db: {
        instance: 'm7g.large',
        profile: { costs: { statements: { update: { execute: '20ms' } } } },
      },
    },
    servers: { [server]: { hardware: 'db' }, spare: { hardware: 'db', standby_of: server } },
    workload: {
      pgbench: { scale: 1 },
      transactions: { [transaction]: script },
      clients: {
        [group]: { count: 4, rate: '20/s', run: transaction, socket_timeout: '5s', connect },
      },
    },
    size: { instances: ['m7g.large'], disks: ['gp3'], growth_days: 0 },
    hunt: { faults: [{ power_off: [server] }] },
    slo,
  };
}

const outcomes = (checks) =>
  checks.map(({ holds, undecided }) => (undecided ? 'undecided' : holds)).join();

/** By command, its answer without any name. Numbers may differ by noise, and the rest may not. */
const ANSWERS = {
  async run({ run, simulator }, { server, variant }) {
    const faults = [{ at: '2s', for: '6s', pause: server }];
    const faulted = (await simulator.derive(run, { faults })).run;
    const [calm, paused] = [run, { ...faulted, variant }].map((each) => finished(simulate(each)));
    return {
      calm: outcomes(calm.slo),
      paused: outcomes(paused.slo),
      median: calm.metrics['latency.p50'],
    };
  },
  async fast({ run, simulator }) {
    const long = await simulator.derive(run, { duration: '5min' });
    const { slo, metrics } = finished(simulateFast(long.run));
    return { checks: outcomes(slo), tps: metrics['throughput.tps'] };
  },
  async capacity({ run, simulator }) {
    const { variants } = await findCapacity(simulator, [{ run, seed: 1 }], {
      transactions: 3000,
      resolution: 0.1,
      confirm: false,
    });
    return { outcome: variants[0].outcome, headroom: variants[0].headroom };
  },
  async size({ run, simulator }) {
    const { winner, requirements } = await findSize(run, simulator);
    return {
      origins: requirements.map(({ origin }) => origin).join(),
      title: winner?.scenario.title,
      sections: Object.keys(winner?.scenario ?? {}).join(),
    };
  },
  async ladder({ run, simulator }) {
    return { first: (await ladderAtPeak(run, simulator)).first };
  },
  async drill({ run, simulator }, { server }) {
    const options = { only: [`host:${server}`], moments: 1, remedies: false };
    const { requirements } = await drill(run, simulator, options);
    return { verdicts: requirements.map(({ verdict }) => verdict).join() };
  },
  async compare({ run, simulator }) {
    const options = { designs: ['patroni'], availability: false };
    const [{ status, checks }] = (await compareDesigns(run, simulator, options)).designs;
    return { status, checks: outcomes(checks) };
  },
  async hunt({ run }) {
    const [hunt, tally] = [new Hunt(run), new CheckTally()];
    const found = conduct(
      watched(hunt.explore(0, 2), (tried) => tally.count(tried)),
      hunt.subject.attempt,
    );
    return { isFound: Boolean(found), judged: String(tally.counts.length) };
  },
};

/** Asks a command about two scenarios, each given by its names and checks. */
async function disagreements(answerOf, prepare, sides, noise: number): Promise<string[]> {
  const answers = [];
  for (const { names, slo } of sides)
    answers.push(await answerOf(await prepare(scenarioOf(names, slo)), names));
  const [found, expected] = answers;
  return Object.entries(expected).flatMap(([key, value]) => {
    if (typeof value === 'number') return near(key, found[key], value, noise);
    return found[key] === value ? [] : `${key} is ${found[key]}, and should be ${value}`;
  });
}

async function renaming(answerOf, choices, prepare) {
  const first = choices.integer(0, MISLEADING.length - 1);
  const misleading = Object.fromEntries(
    Object.keys(PLAIN).map((key, i) => [key, MISLEADING[(first + 3 * i) % MISLEADING.length]]),
  );
  const judgesOnlyFailures = [ANSWERS.drill, ANSWERS.hunt].includes(answerOf);
  const check = oneOf(choices, judgesOnlyFailures ? ON_FAILURE : [...STEADY, ...ON_FAILURE]);
  const sides = [misleading, PLAIN].map((names) => ({
    names,
    slo: [
      `clients.${names.group}.latency.p99 < 200ms`,
      `transactions.${names.transaction}.latency.p50 < 1s`,
      `clients.${names.group}.${check}`,
    ],
  }));
  return disagreements(answerOf, prepare, sides, 0.25);
}

/** The names, and so the runs, are the same on both sides, which leaves no noise. */
async function onlyGroup(answerOf, choices, prepare) {
  const checks = ['latency.p99 < 200ms', oneOf(choices, STEADY), oneOf(choices, ON_FAILURE)];
  const sides = [`clients.${PLAIN.group}.`, ''].map((prefix) => ({
    names: PLAIN,
    slo: checks.map((check) => prefix + check),
  }));
  return disagreements(answerOf, prepare, sides, 0);
}

/** Each law for each command, as in `renaming-size`. */
export const NAME_LAWS = Object.fromEntries(
  Object.entries({ renaming, onlyGroup }).flatMap(([name, law]) =>
    Object.entries(ANSWERS).map(([command, answerOf]) => [
      `${name}-${command}`,
      (choices, prepare) => law(answerOf, choices, prepare),
    ]),
  ),
);
