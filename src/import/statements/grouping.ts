/**
 * Guesses transactions, because pg_stat_statements does not record which statements ran together.
 * Statements with the same count form a cluster. Each cluster is a transaction, runs in autocommit
 * mode, or is a loop or an optional part of another transaction, as the links between statements
 * and the counts of BEGIN and of commits suggest. Ties go by text, which does not vary.
 */
import {
  chanceOf,
  isBeyondChance,
  isNear,
  isSame,
  MAX_REPEATS,
  OVERWHELMING,
  repeatsOf,
} from './call-counts.ts';
import { isBranchOf, loopedRoles } from './guess/bursts.ts';
import { addIntervals, type Drift, driftOf, type Intervals, sharesIn } from './intervals.ts';
import {
  type Choice,
  chooseRoles,
  type Evidence,
  exceedsCommits,
  largestBlock,
  matchesBegins,
  type Role,
  writingMismatch,
} from './roles.ts';
import type { Link } from './statement-keys.ts';
import { writingCallsOf, writingCommitsOf, writingShareOf } from './writing-commits.ts';

export type { Evidence };

export interface Counted {
  readonly sql: string;
  readonly verb?: string;
  readonly calls: number;
  readonly writes: boolean;
  readonly rows?: number | null;
  readonly walRecords?: number | null;
  readonly intervals?: Intervals | undefined;
}

export interface Group<S> {
  /** How often the transaction ran. */
  readonly count: number;
  /**
   * `repeats` is the mean number of executions in one transaction; it may be fractional. With
   * `isHot`, a statement that locks rows comes last, so that it holds them briefly.
   */
  readonly members: { readonly statement: S; repeats: number; readonly isHot?: boolean }[];
  /** Whether it runs between BEGIN and COMMIT. If not, each member commits by itself. */
  isExplicit: boolean;
  /** The statements that open the block, if they are more than a plain BEGIN. */
  readonly opening?: readonly string[];
}

type LinkOf<S> = (earlier: S, later: S) => Link | null;
/** Statements with the same count, in the order of their texts. */
type Cluster<S> = readonly S[];

/** Below this, equal counts are likely to be a coincidence. */
const MIN_CALLS = 10;

/** The costs of running inside another transaction. A negative one needs no further evidence. */
const ATTACH = {
  inStep: -2,
  finishes: -2,
  lines: -0.6,
  exact: -0.5,
  record: -0.2,
  child: 0.7,
  linked: 1.2,
  unrelated: 2.5,
};
/** The cost of taking equal counts for a coincidence. */
const SPLIT = 3;
/** The cost of reading before a block instead of inside it. */
const READS_OUTSIDE = 1;
/** The gain from a role that the intervals of a sample show. */
const OBSERVED = 10;
/** The scores at which statements keep step, with a link between them and without. */
const IN_STEP = { linkedWrite: 2.2, linkedRead: 3.5, unrelated: 4.5 };
/** Statements that drift by more than this share of chance do not run once each, together. */
const MAX_DRIFT = 0.4;
/** Below this, a drift does not add up: it comes from transactions that span the snapshots. */
const MIN_LASTING = 0.15;
/** A count is a multiple of another if chance would put it that close at most this often. */
const RARE_MULTIPLE = 0.01;

/** Groups statements into transactions, in the order of their texts. Each keeps its calls. */
export function groupStatements<S extends Counted>(
  statements: readonly S[],
  evidence: Evidence,
  linkOf: LinkOf<S> = () => null,
): Group<S>[] {
  return sortGroups(new Grouping(evidence, linkOf, callsOf(statements)).group(statements));
}

/** Sorts groups and their members by text, in place. */
export function sortGroups<S extends Counted>(groups: Group<S>[]): Group<S>[] {
  for (const { members } of groups) members.sort((a, b) => byText(a.statement, b.statement));
  const text = ({ members }: Group<S>) => ({ sql: members.map((m) => m.statement.sql).join('\n') });
  return groups.sort((a, b) => byText(text(a), text(b)));
}

export function byText(a: { readonly sql: string }, b: { readonly sql: string }): number {
  return Number(a.sql > b.sql) - Number(a.sql < b.sql);
}

const countOf = (cluster: Cluster<Counted>) => Math.max(...cluster.map(({ calls }) => calls));
const callsOf = (cluster: Cluster<Counted>) => cluster.reduce((sum, { calls }) => sum + calls, 0);
/** The statement with the most calls, which failed transactions reach too. */
const firstOf = <S extends Counted>(cluster: Cluster<S>) =>
  cluster.reduce((a, b) => (b.calls > a.calls ? b : a));
const writes = (cluster: Cluster<Counted>) => cluster.some((each) => each.writes);
const statementsOf = <S>({ members }: Group<S>) => members.map(({ statement }) => statement);
/** The members that ran as often as their group. */
const leadersOf = <S extends Counted>(group: Group<S>) =>
  statementsOf(group).filter(({ calls }) => isNear(calls, group.count));

class Grouping<S extends Counted> {
  private readonly evidence: Evidence;
  private readonly linkOf: LinkOf<S>;
  private readonly largest: number;
  private readonly drifts = new Map<S, Map<S, Drift | null>>();

  constructor(evidence: Evidence, linkOf: LinkOf<S>, calls: number) {
    this.largest = largestBlock(calls, evidence);
    this.evidence = evidence;
    this.linkOf = linkOf;
  }

  group(statements: readonly S[]): Group<S>[] {
    let best = this.choose(this.clustersOf(statements));
    while (best.mismatch > SPLIT) {
      const { clusters } = best;
      const split = clusters
        .filter((cluster) => cluster.length > 1 && !this.isObserved(cluster))
        .map((cut) => this.choose([...clusters.filter((c) => c !== cut), ...this.halves(cut)]))
        .reduce((a, b) => (b.cost < a.cost ? b : a), best);
      if (split.cost + SPLIT >= best.cost) break;
      best = split;
    }
    const having = (kind: Role['kind']) =>
      best.clusters.filter((_, at) => best.roles[at]!.kind === kind);
    const groups = [
      ...having('explicit').map((cluster) => groupOf(cluster, true)),
      ...best.roles.flatMap(({ kind, begins }, at) =>
        kind === 'looped' ? [loopOf(best.clusters[at]!, begins)] : [],
      ),
      ...having('mixed').flatMap((cluster) => {
        const [writing, reading] = partition(cluster, (each) => each.writes);
        return [groupOf(writing!, true), ...this.sequences(reading!)];
      }),
      ...having('autocommit').flatMap((cluster) => this.sequences(cluster)),
    ];
    const begins = best.roles.reduce((sum, role) => sum + role.begins, 0);
    this.attach(having('attached'), groups, !matchesBegins(begins, this.evidence));
    return this.joinFinishes(groups);
  }

  private has(link: Link, earlier: Cluster<S>, later: Cluster<S>): boolean {
    return earlier.some((a) => later.some((b) => this.linkOf(a, b) === link));
  }

  private isLinked(one: Cluster<S>, other: Cluster<S>): boolean {
    const links = (a: S, b: S) => {
      const [forward, back] = [this.linkOf(a, b), this.linkOf(b, a)];
      return (forward ?? back) !== null && forward !== 'consumes' && back !== 'consumes';
    };
    return one.some((a) => other.some((b) => links(a, b)));
  }

  /** Compares the intervals of two clusters; null without a sample. */
  private drift(one: Cluster<S>, other: Cluster<S>): Drift | null {
    const [a, b] = [firstOf(one), firstOf(other)];
    const known = this.drifts.get(a) ?? new Map<S, Drift | null>();
    if (!known.has(b)) this.drifts.set(a, known.set(b, driftOf(a.intervals, b.intervals)));
    return known.get(b)!;
  }

  /** Whether a sample shows that two clusters run once each, together; null if it cannot tell. */
  private keepsStep(a: Cluster<S>, b: Cluster<S>): boolean | null {
    const drift = this.drift(a, b);
    if (drift === null) return null;
    if (drift.share > MAX_DRIFT) return drift.lasting > MIN_LASTING ? false : null;
    return drift.score >= IN_STEP.unrelated ? true : null;
  }

  private isObserved(cluster: Cluster<S>): boolean {
    return cluster.every((each) => this.keepsStep([each], cluster) === true);
  }

  private clustersOf(statements: readonly S[]): Cluster<S>[] {
    const together = (a: S, b: S) => {
      const [low, high] = [Math.min(a.calls, b.calls), Math.max(a.calls, b.calls)];
      if (low < MIN_CALLS || low < 0.9 * high) return false;
      const isClose = isNear(low, high) || high - low <= 4;
      if (!isClose) return false;
      const observed = this.keepsStep([a], [b]);
      if (observed !== null) return observed;
      if (!this.isLinked([a], [b])) return false;
      return (
        isSame(low, high) || this.mayHaveFailed(a.calls > b.calls ? [a, b] : [b, a], statements)
      );
    };
    const linked = componentsOf(statements, together);
    const isAlike = (a: S[], b: S[]) =>
      countOf(a) >= MIN_CALLS &&
      a.some((x) => b.some((y) => isSame(x.calls, y.calls))) &&
      this.keepsStep(a, b) !== false;
    // Workers that keep up run as often as the transaction that adds their jobs.
    return componentsOf(linked, isAlike)
      .flatMap((parts) => (isCoincidence(parts) ? parts : [parts.flat()]))
      .map((cluster) => cluster.sort(byText))
      .flatMap((cluster) => partition(cluster, (each) => this.has('consumes', cluster, [each])));
  }

  /** Whether failures between two linked statements are the likely cause of their difference. */
  private mayHaveFailed([more, fewer]: [S, S], all: readonly S[]): boolean {
    if (more.writes && fewer.writes) return true;
    // Failures end a transaction after its reads, and many unrelated reads use the same keys.
    if (more.writes) return false;
    const distance = (each: S) => Math.abs(each.calls - fewer.calls);
    return !all.some(
      (each) =>
        !each.writes &&
        each !== fewer &&
        each.calls >= fewer.calls &&
        distance(each) < distance(more) &&
        this.isLinked([each], [fewer]),
    );
  }

  /** Cuts a cluster where it is least linked, and there at the widest gap between counts. */
  private halves(cluster: Cluster<S>): Cluster<S>[] {
    const sorted = [...cluster].sort((a, b) => b.calls - a.calls);
    const linked = componentsOf(cluster, (a, b) => this.isLinked([a], [b]));
    const candidates = [...sorted.slice(1).map((_, at) => sorted.slice(0, at + 1)), ...linked]
      .map((part) => partition(cluster, (each) => part.includes(each)))
      .filter(({ length }) => length === 2);
    const mean = (part: Cluster<S>) => part.reduce((sum, s) => sum + s.calls, 0) / part.length;
    const merit = ([a, b]: Cluster<S>[]) =>
      (Math.abs(mean(a!) - mean(b!)) + 0.1) * Math.sqrt(a!.length * b!.length) -
      (this.isLinked(a!, b!) ? 0.002 * countOf(cluster) * cluster.length + 9 : 0);
    return candidates.reduce((a, b) => (merit(b) > merit(a) ? b : a));
  }

  private choose(unsorted: readonly Cluster<S>[]): Choice & { clusters: Cluster<S>[] } {
    const clusters = [...unsorted].sort((a, b) => byText(a[0]!, b[0]!));
    const options = clusters.map((cluster, at) => this.rolesOf(cluster, clusters, 1e-4 * at));
    return { clusters, ...chooseRoles(this.withBegins(clusters, options), this.evidence) };
  }

  /** Favors a transaction block for the clusters whose calls rise and fall with those of BEGIN. */
  private withBegins(
    clusters: readonly Cluster<S>[],
    options: readonly Role[][],
  ): readonly Role[][] {
    const { beginIntervals } = this.evidence;
    // A loop rises and falls with its transaction, so it would take some of that share.
    const leaders = clusters.filter((_, at) =>
      options[at]!.every(({ cost }) => cost > ATTACH.inStep / 2),
    );
    const series = leaders.map((cluster) => firstOf(cluster).intervals ?? []);
    const isSampled = beginIntervals && series.every(({ length }) => length > 0);
    const shares = isSampled ? sharesIn(beginIntervals, series) : null;
    return options.map((roles, at) => {
      const share = shares?.[leaders.indexOf(clusters[at]!)] ?? 0.5;
      const gain = OBSERVED * (2 * share - 1);
      return roles.map((role) =>
        role.kind === 'explicit' ? { ...role, cost: role.cost - gain } : role,
      );
    });
  }

  /** `tie` is a small cost that makes the first in text win among equals. */
  private rolesOf(cluster: Cluster<S>, all: readonly Cluster<S>[], tie: number): Role[] {
    const { begins, transactions } = this.evidence;
    const count = countOf(cluster);
    const commits = callsOf(cluster);
    const singly = { begins: 0, commits, writingCommits: writingCallsOf(cluster) };
    if (count < MIN_CALLS) return [{ kind: 'autocommit', cost: 0, ...singly }];
    const others = all.filter((each) => each !== cluster && countOf(each) >= MIN_CALLS);
    const isParent = others.some((each) => this.has('child', cluster, each));
    const claims = cluster.filter((claim) => all.some((c) => this.has('finishes', [claim], c)));
    // A claim by SELECT needs a block to hold its lock; one by UPDATE is made to do without.
    const isLocking = claims.some(({ verb }) => verb === 'select');
    const isSeveral = cluster.length > 1 && claims.length === 0;
    const calls = callsOf(all.flat());
    const hasBlocks = transactions === null || exceedsCommits(calls, this.evidence);
    const mayBegin = begins !== null || (hasBlocks && writes(cluster));
    const isLikely = isLocking || (mayBegin && (isSeveral || isParent));
    const explicit = isLikely ? 0 : (isSeveral || isParent ? 0.5 : 1.5) + (writes(cluster) ? 0 : 1);
    const writingCommits = count * Math.max(...cluster.map(writingShareOf));
    const roles: Role[] = [
      { kind: 'autocommit', cost: isLikely ? 2 : 0, ...singly },
      { kind: 'explicit', cost: explicit + tie, begins: count, commits: count, writingCommits },
    ];
    if (claims.length > 0) return roles;
    const reads = cluster.filter((each) => !each.writes);
    // Only the count of writing transactions tells this from autocommit mode.
    if (this.evidence.writing && reads.length > 0 && writes(cluster)) {
      const counts = { begins: count, commits: count + callsOf(reads), writingCommits };
      roles.push({ kind: 'mixed', cost: explicit + READS_OUTSIDE + tie, ...counts });
    }
    const hosts = others.filter((each) => each.length > 1);
    const cost = Math.min(
      ...others.map((host) => this.attachCost(cluster, host, countOf(host))),
      this.sharing(cluster, hosts, (host) => host) === undefined ? Infinity : sharedCost(cluster),
    );
    // A parent with children of its own is seldom a mere part of its own parent's transaction.
    const floor = isParent ? ATTACH.child : -Infinity;
    const mayLoop = begins !== null && isSeveral && writes(cluster) && cost > ATTACH.inStep / 2;
    if (mayLoop) roles.push(...loopedRoles(firstOf(cluster), tie));
    if (cost === Infinity) return roles;
    return [
      ...roles,
      {
        kind: 'attached',
        cost: Math.max(floor, cost) + tie,
        begins: 0,
        commits: 0,
        writingCommits: 0,
      },
    ];
  }

  /** The cost of running `cluster` in the transaction of `host`, which ran `count` times. */
  private attachCost(cluster: Cluster<S>, host: Cluster<S>, count: number): number {
    const cost = this.attachCostByCounts(cluster, host, count);
    const leaders = host.filter(({ calls }) => isNear(calls, count));
    const drift = this.drift(cluster, leaders.length > 0 ? leaders : host);
    const isLarge =
      callsOf(cluster) > 2 * count && callsOf([...host, ...cluster]) > this.largest * count;
    if (isLarge && !this.showsLoop(cluster, host, count, drift)) return Infinity;
    if (drift === null) return cost;
    const linked = writes(cluster) ? IN_STEP.linkedWrite : IN_STEP.linkedRead;
    if (drift.score < (this.isLinked(host, cluster) ? linked : IN_STEP.unrelated)) {
      // A rare part of a transaction drifts almost as an independent statement does.
      const chance = Math.min(0.6, countOf(cluster) / count);
      const wouldShow =
        drift.share > (1.6 * (1 - chance)) / (1 + chance) + 0.1 && drift.lasting > MIN_LASTING;
      return wouldShow && !this.has('finishes', host, cluster) ? cost + OBSERVED : cost;
    }
    // Both keep step with each other, but only one can be the part.
    const reverse = this.attachCostByCounts(host, cluster, countOf(cluster));
    const isCheaper = cost < reverse || (cost === reverse && countOf(cluster) < count);
    const [own, other] = [firstOf(cluster), firstOf(host)];
    const isPart = isBranchOf(own, other) || (isCheaper && !isBranchOf(other, own));
    return isPart ? Math.min(cost, 0) + cost / 100 + ATTACH.inStep + drift.share : cost;
  }

  /** Whether a sample, a key or the counts show that `cluster` is a loop of `host`. */
  private showsLoop(cluster: Cluster<S>, host: Cluster<S>, count: number, drift: Drift | null) {
    if (drift !== null && drift.score >= IN_STEP.unrelated) return true;
    const links: Link[] = ['finishes', 'child', 'follows'];
    if (links.some((link) => this.has(link, host, cluster))) return true;
    // Any large count is near some multiple of a small one.
    const calls = countOf(cluster);
    const rest = Math.abs(calls - Math.round(calls / count) * count);
    return (2 * rest + 1) / count <= RARE_MULTIPLE;
  }

  private attachCostByCounts(cluster: Cluster<S>, host: Cluster<S>, count: number): number {
    const calls = countOf(cluster);
    const isApart = this.has('consumes', host, cluster) || this.has('consumes', cluster, host);
    if (isApart || calls > MAX_REPEATS * count) return Infinity;
    const claim = host.find((each) => this.has('finishes', [each], cluster));
    if (claim !== undefined) return claim.verb === 'select' ? ATTACH.finishes : ATTACH.child;
    const isLinked = this.isLinked(host, cluster);
    // Failed transactions end early, so the later statements have the lower count.
    const isRest = calls <= count && isNear(calls, count);
    const factor = Math.round(calls / count);
    const isLoop = factor > 1 && host.length > 1;
    if (this.has('child', host, cluster)) return calls > 0.85 * count ? ATTACH.lines : ATTACH.child;
    // Weights are often multiples of each other, and unrelated reads often use the same keys.
    const isMultiple = (writes(cluster) ? isNear : isBeyondChance)(calls, factor * count);
    if (isLoop && isLinked && isMultiple) return ATTACH.exact;
    if (isLoop && calls === factor * count && (cluster.length > 1 || writes(cluster))) return -0.1;
    if (this.has('follows', host, cluster)) return ATTACH.child + 0.1;
    const isRecord = isLinked && cluster.every(({ verb }) => verb === 'insert');
    if (isRecord && calls < count && host.length > 1 && writes(host)) return ATTACH.record;
    const doubt = (writes(cluster) ? 0 : 0.5) + (host.length > 1 ? 0 : 0.4);
    return (isLinked ? ATTACH.linked : ATTACH.unrelated) + doubt - (isRest ? 0.3 : 0);
  }

  /** The two hosts that together ran as often as `cluster`, as when both have its statements. */
  private sharing<H>(cluster: Cluster<S>, hosts: readonly H[], of: (host: H) => Cluster<S>) {
    const calls = countOf(cluster);
    const explains = (a: Cluster<S>, b: Cluster<S>) => {
      const both = countOf(a) + countOf(b);
      if (!isSame(both, calls)) return false;
      const sum = addIntervals(firstOf(a).intervals, firstOf(b).intervals);
      const drift = driftOf(firstOf(cluster).intervals, sum);
      if (drift !== null) return drift.share < MAX_DRIFT;
      return both === calls || (this.isLinked(a, cluster) && this.isLinked(b, cluster));
    };
    return hosts
      .flatMap((a, at) => hosts.slice(at + 1).map((b) => [a, b]))
      .find(([a, b]) => explains(of(a!), of(b!)));
  }

  /** Autocommit statements stay in one script only if one passes a key to another. */
  private sequences(cluster: Cluster<S>): Group<S>[] {
    const passes = (a: S, b: S) => /^(?:finishes|child|follows)$/.test(this.linkOf(a, b) ?? '');
    return componentsOf(cluster, (a, b) => passes(a, b) || passes(b, a)).map((part) =>
      groupOf(part, false),
    );
  }

  /** Adds each cluster to its likeliest host. `mayBegin`: a host may become a transaction block. */
  private attach(clusters: readonly Cluster<S>[], groups: Group<S>[], mayBegin: boolean): void {
    const left = new Set(clusters);
    while (left.size > 0) {
      const explicit = groups.filter(({ isExplicit }) => isExplicit);
      const offers = [...left].flatMap((cluster) => {
        const pair = this.sharing(cluster, explicit, leadersOf);
        const single = (mayBegin ? groups : explicit).map((host) => {
          const cost = this.attachCost(cluster, statementsOf(host), host.count);
          const ofBlock = (host.isExplicit ? 0 : 0.2) + this.writingCost(cluster, host);
          return { cluster, hosts: [host], cost: cost + ofBlock };
        });
        return pair ? [{ cluster, hosts: pair, cost: sharedCost(cluster) }, ...single] : single;
      });
      const none = { cluster: [...left][0]!, hosts: [] as Group<S>[], cost: Infinity };
      const { cluster, hosts, cost } = offers.reduce((a, b) => (b.cost < a.cost ? b : a), none);
      left.delete(cluster);
      // Only the commit counter can justify a host that nothing else points to.
      if (hosts.length === 0 || (cost > ATTACH.child && this.evidence.transactions === null)) {
        groups.push(...this.sequences(cluster));
        continue;
      }
      const count = hosts.reduce((sum, host) => sum + host.count, 0);
      for (const host of hosts) {
        addTo(host, cluster, count);
        host.isExplicit = true;
      }
    }
  }

  /** The cost of changing a host's writing commits, which the roles took to stay the same. */
  private writingCost(cluster: Cluster<S>, host: Group<S>): number {
    if (this.evidence.writing === undefined) return 0;
    const block = { ...host, members: [...host.members], isExplicit: true };
    addTo(block, cluster, host.count);
    const added = writingCommitsOf([block]) - writingCommitsOf([host]);
    return writingMismatch(this.evidence.writing.transactions + added, this.evidence);
  }

  /** In autocommit mode, a job is finished by the script that claims it, however often it polls. */
  private joinFinishes(groups: readonly Group<S>[]): Group<S>[] {
    const left = new Set(groups);
    for (const group of groups.filter(({ isExplicit }) => !isExplicit)) {
      const host = [...left].find(
        (each) =>
          each !== group &&
          !each.isExplicit &&
          group.count <= MAX_REPEATS * each.count &&
          this.has('finishes', statementsOf(each), statementsOf(group)),
      );
      if (host === undefined) continue;
      addTo(host, statementsOf(group), host.count);
      left.delete(group);
    }
    return [...left];
  }
}

/** The cost of running in two transactions. A sample confirms it, so it beats either alone. */
function sharedCost(cluster: Cluster<Counted>): number {
  return firstOf(cluster).intervals === undefined ? ATTACH.exact : -OBSERVED / 2;
}

function loopOf<S extends Counted>(cluster: Cluster<S>, count: number): Group<S> {
  const group: Group<S> = { count, members: [], isExplicit: true };
  addTo(group, cluster, count);
  return group;
}

/** Whether chance may have given unlinked clusters their equal counts. */
function isCoincidence(parts: readonly Cluster<Counted>[]): boolean {
  const counts = parts.map(countOf).sort((a, b) => b - a);
  if (counts.length === 2 && parts.every(({ length }) => length === 1)) {
    return !isBeyondChance(counts[0]!, counts[1]!);
  }
  const chance = counts.slice(1).reduce((all, each, at) => all * chanceOf(counts[at]!, each), 1);
  return chance > OVERWHELMING && !(counts.length > 2 && counts[0] === counts.at(-1));
}

function groupOf<S extends Counted>(cluster: Cluster<S>, isExplicit: boolean): Group<S> {
  const members = cluster.map((statement) => ({ statement, repeats: 1 }));
  return { count: countOf(cluster), members, isExplicit };
}

function addTo<S extends Counted>(host: Group<S>, cluster: Cluster<S>, count: number): void {
  for (const statement of cluster) {
    host.members.push({ statement, repeats: repeatsOf(statement.calls, count) });
  }
}

/** The items that pass `test` and the others, without an empty part. */
function partition<T>(items: readonly T[], test: (item: T) => boolean): T[][] {
  return [items.filter(test), items.filter((item) => !test(item))].filter(({ length }) => length);
}

/** The connected components, each in the order of `items`. */
function componentsOf<T>(items: readonly T[], isJoined: (a: T, b: T) => boolean): T[][] {
  let parts: T[][] = [];
  for (const item of items) {
    const joined = parts.filter((part) => part.some((each) => isJoined(each, item)));
    const members = new Set([item, ...joined.flat()]);
    parts = [
      ...parts.filter((part) => !joined.includes(part)),
      items.filter((i) => members.has(i)),
    ];
  }
  return parts;
}
