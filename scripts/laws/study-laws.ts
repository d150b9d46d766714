/** Laws that hold a study's verdict to the full run in both directions. */

import { findCapacity, simulate } from '../../src/index.ts';
import { meetsSloToday } from '../../src/report/capacity/wording.ts';
import { START_STEADY } from '../../src/run/judge/reason.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { review } from '../../src/studies/review/review.ts';
import { verdictOf } from '../../src/studies/review/verdict.ts';
import { onceIn, oneOf } from '../../src/testing/choices.ts';
import { finished } from './agreement.ts';
import { costlier, drawNearLimit, drawScheduled, holding } from './draw-events.ts';

/** The later events that a study may name, and the changes with which a full run has them. */
const LATER_EVENTS = [
  { text: /checkpoints/, changes: { duration: '11min', warmup: '5min', faults: [] } },
  { text: /autovacuum/, changes: { duration: '70min' } },
];

async function checkIn({ run, simulator }, changes) {
  return finished(simulate((await simulator.derive(run, changes)).run)).slo[0];
}

const passesClearly = ({ holds, left, right }) => holds && left < right / 2;

/**
 * Returns a message unless the full run passes what a study has passed. A run that is too short to
 * decide is repeated from the steady start that it asks for.
 */
export async function falsePass(loaded, changes = {}): Promise<string[]> {
  const first = await checkIn(loaded, changes);
  const isTooShort = first.undecided && first.reason.includes(START_STEADY);
  const used = isTooShort ? { ...changes, 'start.steady': true } : changes;
  const { holds, left } = isTooShort ? await checkIn(loaded, used) : first;
  return holds ? [] : [`the study passes, but the run has ${left} with ${JSON.stringify(used)}`];
}

/** Returns a message if the full run passes clearly, also with the later event that is named. */
export async function falseFailure(loaded, warnings): Promise<string[]> {
  const named = warnings.filter(({ code }) => code === 'deciding-event').map(({ text }) => text);
  const later = LATER_EVENTS.filter(({ text }) => text.test(named.join()));
  for (const { changes } of [{ changes: {} }, ...later])
    if (!passesClearly(await checkIn(loaded, changes))) return [];
  return [`the study fails, but the run passes clearly; it names ${named.join('; ') || 'nothing'}`];
}

async function capacityAgrees(loaded, costFactor) {
  const simulator = costlier(loaded.simulator, costFactor);
  const options = { transactions: 600, resolution: 0.3 };
  const [found] = (await findCapacity(simulator, [{ run: loaded.run, seed: 1 }], options)).variants;
  if (!meetsSloToday(found)) return falseFailure(loaded, found.codedWarnings ?? []);
  return [...(await falsePass(loaded)), ...(await falsePass(loaded, found.set))];
}

async function scheduledCapacity(choices, prepare) {
  return capacityAgrees(await prepare(drawScheduled(choices)), oneOf(choices, [4, 40]));
}

/** The table is large for its disk, so a vacuum would stall it, but pruning keeps one away. */
async function prunedCapacity(choices, prepare) {
  const values = drawScheduled(choices, ['none']);
  values.postgresql = { shared_buffers: '1GB', checkpoint_timeout: '30s' };
  values.workload.pgbench.scale = oneOf(choices, [10, 12]);
  Object.assign(values.workload.clients.app, { rate: '120/s', run: 'simple-update' });
  return capacityAgrees(await prepare({ ...values, duration: '70s' }), 4);
}

/** Returns a message unless a review, which knows nothing of the study, passes its answer. */
async function failsReview({ run, simulator }, changes): Promise<string[]> {
  const answer = (await simulator.derive(run, changes)).run;
  const options = { depth: 'confirm', seed: 1, recovery: false } as const;
  const { reason } = verdictOf((await review(answer, options, simulator)).review, null);
  return reason === null ? [] : [`with ${JSON.stringify(changes)}, the review says: ${reason}`];
}

/** The ladder's step passes a review, and it takes a step only if today's scenario does not. */
async function reviewedLadder(choices, prepare) {
  const loaded = await prepare(drawNearLimit(choices));
  const { changes, today } = await ladderAtPeak(loaded.run, loaded.simulator);
  const isNeedless =
    !today.suffices && !today.objection && (await failsReview(loaded, {})).length === 0;
  return [
    ...(changes ? await failsReview(loaded, changes) : []),
    ...(isNeedless ? ['the ladder fails a scenario that passes its review'] : []),
  ];
}

/** The capacity passes a review, and a full run from a steady start that includes every job. */
async function reviewedCapacity(choices, prepare) {
  const values = drawNearLimit(choices);
  const loaded = await prepare(values);
  const requests = [{ run: loaded.run, seed: 1 }];
  const [found] = (await findCapacity(loaded.simulator, requests, { transactions: 3000 })).variants;
  if (found.set === null)
    return (await failsReview(loaded, {})).length > 0 ? [] : ['no capacity, but a review passes'];
  const job = 'night' in values.workload.clients && { 'workload.clients.night.at': '3s' };
  return [
    ...(await failsReview(loaded, found.set)),
    ...(await falsePass(loaded, { ...found.set, ...job, 'start.steady': true })),
  ];
}

/** Returns Patroni with a near and a far standby, and a lock at three in the morning. */
function clusterOf(question, { names: [primary, near, far, app], isNearFirst, clock }) {
  const standbys = [
    [near, { zone: 'a', standby_of: primary }],
    [far, { zone: 'b', standby_of: primary }],
  ];
  const connect = { hosts: 'all', target_session_attrs: 'read-write', connect_timeout: '2s' };
  const client = { zone: 'a', connect, socket_timeout: '5s' };
  return {
    duration: '20s',
    network: {
      zones: { a: 'east', b: 'west', c: 'third' },
      rtt: { 'east~west': question.rtt, 'east~third': '1ms', 'west~third': '1ms' },
    },
    hardware: { db: { cores: 2, memory: '1GB', disk: 'nvme', price: 100 } },
    postgresql: { checkpoint_timeout: '30s' },
    servers: {
      [primary]: { zone: 'a' },
      ...Object.fromEntries(isNearFirst ? standbys : standbys.toReversed()),
    },
    patroni: { synchronous_mode: 'on' },
    etcd: { members: ['a', 'b', 'c'] },
    workload: {
      time_of_day: clock,
      pgbench: { scale: 1 },
      transactions: { exclusive: holding('ACCESS EXCLUSIVE', question.lock) },
      clients: {
        [app]: { ...client, count: 4, rate: '10/s', run: 'simple-update' },
        night: { ...client, at: '03:00', run: 'exclusive' },
      },
    },
    slo: [`clients.${app}.latency.p50 < 15ms`, `clients.${app}.latency.p99 < 500ms`],
    drill: { survive: { loss: question.loss, rto: '2min', rpo: '0s' } },
  };
}

/** The order of the standbys, the names and the time of day change no verdict of a review. */
async function rewrittenReview(choices, prepare) {
  const question = {
    rtt: oneOf(choices, ['1ms', '30ms']),
    lock: oneOf(choices, [0.05, 3]),
    loss: onceIn(choices, 2) ? 'host' : 'zone',
  };
  const writings = [
    { names: ['pg1', 'pg2', 'pg3', 'app'], isNearFirst: true, clock: '12:00' },
    { names: ['west', 'lag', 'cost', 'errors'], isNearFirst: false, clock: '02:59:55' },
  ];
  const verdicts = new Set<string>();
  for (const writing of writings) {
    const { run, simulator } = await prepare(clusterOf(question, writing));
    const found = await review(run, { depth: 'confirm', seed: 1, recovery: true }, simulator);
    const { status, checks } = verdictOf(found.review, null);
    verdicts.add(`${status}: ${checks.map((each) => (each.undecided ? 'undecided' : each.holds))}`);
  }
  return verdicts.size === 1 ? [] : [`the verdicts differ: ${[...verdicts].join(' and ')}`];
}

export const STUDY_LAWS = {
  scheduledCapacity,
  prunedCapacity,
  reviewedLadder,
  reviewedCapacity,
  rewrittenReview,
};
