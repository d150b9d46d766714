/** Diagnoses lost commits and split brain. */
import { daemonsOf } from '../../../components/catalog.ts';
import { counted, formatSeconds } from '../../../kernel/format.ts';
import { toSeconds } from '../../../kernel/time.ts';
import {
  type Diagnosis,
  type Explanation,
  leadingTo,
  momentText,
} from '../../../measure/diagnosis.ts';
import type { Interval } from '../../../measure/outages/downtime.ts';
import { read } from '../../../measure/reading.ts';
import type { Evidence } from '../evidence.ts';
import type { ServerLog } from '../server-log.ts';
import { explainReplacement, explainStop } from './departures.ts';
import { explainMissingWal } from './replication.ts';
import { hitsDaemon, routeOf } from './route.ts';
import { causedBy, hitsPostgres, overlapOf, SLACK } from './suspects.ts';

/** Diagnoses the commonest kind of lost commit; returns nothing if none is lost. */
export function diagnoseLoss(evidence: Evidence): Diagnosis[] {
  const { metrics, measured } = evidence;
  const count = read(metrics).amount('commits.lost');
  const [commonest] = [...measured.ledger.causes].sort(([, a], [, b]) => b - a);
  const alike = measured.losses.filter(({ cause }) => cause === commonest?.[0]);
  const losses = alike.length > 0 ? alike : measured.losses;
  if (count === 0 || losses.length === 0) return [];
  const [first, last] = [losses[0]!, losses.at(-1)!];
  const clients = [...new Set(losses.map(({ session }) => session.split('/')[0]!))].filter((name) =>
    evidence.log.clients.has(name),
  );
  const during = { from: first.acknowledgedAt, until: last.acknowledgedAt };
  const text = `${counted(count, 'acknowledged commit')} ${count === 1 ? 'is' : 'are'} lost`;
  const isDiscarded = 2 * measured.ledger.discarded > count;
  const policy = evidence.scenario.multiPrimary?.policy;
  const byConflict = `${policy} kept another server's write to the same row`;
  const found =
    (isDiscarded ? null : explainLoss(evidence, clients[0], during)) ??
    causedBy('discarded write', '', isDiscarded ? byConflict : `of this: ${first.cause}`);
  return [{ clients, symptom: { kind: 'loss', text }, ...found }];
}

function explainLoss(
  evidence: Evidence,
  group: string | undefined,
  during: Interval,
): Explanation | null {
  const deferred = lostQueue(evidence, during);
  if (deferred) return deferred;
  const servers = group
    ? routeOf(evidence, group, 'write', during.from).servers
    : evidence.log.servers;
  const candidates = servers.flatMap((server) => {
    const term = server.terms.findLast(
      ({ from, until }) => from <= during.from && during.from <= until + SLACK,
    );
    return term ? { server, term } : [];
  });
  const { survivors } = evidence.measured.ledger;
  const survives = ({ name }: ServerLog) => Number(survivors.some((each) => each.name === name));
  const [origin] = candidates.sort(
    (a, b) => survives(a.server) - survives(b.server) || a.term.until - b.term.until,
  );
  if (origin === undefined) return null;
  const { server, term } = origin;
  const rival = rivalOf(evidence, server, { from: during.from, until: term.until });
  if (rival && rival.from < during.until) return explainTwoPrimaries(evidence, server, term, rival);
  const next = promotionsIn(evidence, server).find(({ at }) => at > during.from);
  if (next === undefined) {
    if (!Number.isFinite(term.until)) return null;
    const setting = server.instance.server.settings.fsync ? 'synchronous_commit' : 'fsync';
    const step = `WAL that ${server.name} has not flushed, with ${setting} off, is gone`;
    return leadingTo(explainStop(evidence, server, term.until), step);
  }
  if (next.server === server) {
    const faults = evidence.log.faults.on(['files'], { from: term.from, until: next.at });
    const cause =
      faults.find((each) => hitsPostgres(each, server))?.blamed ??
      explainStop(evidence, server, term.until);
    return leadingTo(cause, `${server.name} comes back from a copy that lacks them`);
  }
  const promoted = `is promoted without them at ${momentText(next.at)}`;
  const missing = explainMissingWal(evidence, server, [next.server], during);
  if (missing?.cause && (missing.cause.at ?? 0) <= during.until)
    return leadingTo(
      missing,
      `${server.name} acknowledges commits that ${next.server.name} does not receive`,
      `${next.server.name} ${promoted}`,
    );
  return leadingTo(
    explainReplacement(evidence, server, next.at),
    `${next.server.name}, which replicates asynchronously, ${promoted}`,
  );
}

/** Blames the fault that ended a cache while it held writes that it had acknowledged. */
function lostQueue({ scenario, world, log }: Evidence, during: Interval): Explanation | null {
  if (!world.observed.deferredWrites?.().some(({ lostBecause }) => lostBecause)) return null;
  const caches = daemonsOf(scenario).filter(({ target }) => target.kind === 'cache');
  const fault = log.faults
    .on(['host', 'process'])
    .find((each) => each.from >= during.from && caches.some((cache) => hitsDaemon(each, cache)));
  return fault
    ? leadingTo(fault.blamed, 'the writes that the cache has queued never reach Postgres')
    : null;
}

function promotionsIn(
  { log }: Evidence,
  { cluster }: ServerLog,
): { server: ServerLog; at: number }[] {
  return log.servers
    .filter((each) => each.cluster === cluster)
    .flatMap((server) => server.promotions.map((at) => ({ server, at })))
    .sort((a, b) => a.at - b.at);
}

type Term = Interval & { readonly server: ServerLog };

/** Returns the first term of another primary in the cluster that overlaps this one. */
function rivalOf({ log }: Evidence, server: ServerLog, term: Interval): Term | undefined {
  return log.servers
    .filter((each) => each !== server && each.cluster === server.cluster)
    .flatMap((each) => each.terms.map((other) => ({ server: each, ...other })))
    .sort((a, b) => a.from - b.from)
    .find((other) => overlapOf(other, term) > 0);
}

function explainTwoPrimaries(
  evidence: Evidence,
  server: ServerLog,
  term: Interval,
  rival: Term,
): Explanation {
  const own = { server, ...term };
  const [first, second] = own.from <= rival.from ? [own, rival] : [rival, own];
  const { name } = second.server;
  const before = second.server.terms.findLast(({ until }) => until <= second.from);
  if (before && !second.server.promotions.some((at) => at > before.until)) {
    const other = first.server.name;
    const step = `nothing keeps ${name} from coming back as a primary beside ${other}`;
    return leadingTo(explainStop(evidence, second.server, before.until), step);
  }
  const step = `${name} becomes primary while ${first.server.name} is not fenced`;
  return leadingTo(explainReplacement(evidence, first.server, second.from), step);
}

/** Diagnoses the longest time in which two servers of a cluster accepted writes. */
export function diagnoseSplitBrain(evidence: Evidence): Diagnosis[] {
  const seconds = read(evidence.metrics).value('split_brain.duration');
  if (!seconds) return [];

  const { sim, observed } = evidence.world;
  const measured = { from: toSeconds(observed.warmup), until: toSeconds(sim.now) };
  const [split] = evidence.log.splits.toSorted(
    (a, b) => overlapOf(b, measured) - overlapOf(a, measured),
  );
  if (split === undefined) return [];
  const [own, rival] = split.servers.flatMap((server) => {
    const term = server.terms.findLast(({ from }) => from <= split.from);
    return term ? { server, ...term } : [];
  });
  if (own === undefined || rival === undefined) return [];

  const isOngoing = split.until >= measured.until;
  const length = `${isOngoing ? 'at least ' : ''}${formatSeconds(seconds)}`;
  const text = `two servers accept writes for ${length} (split brain)`;
  const bound = isOngoing && { withoutBound: 'two servers accept writes (split brain)' };
  const found = explainTwoPrimaries(evidence, own.server, own, rival);
  return [{ clients: [], symptom: { kind: 'split brain', text, ...bound }, ...found }];
}
