/** Turns the names and wishes of a question into designs, each with its estimated hardware. */

import { DESIGNS, parseDesign } from '../../../components/wiring/catalog.ts';
import { pooler } from '../../../components/wiring/pooler.ts';
import { replica } from '../../../components/wiring/replica.ts';
import { CannotWire } from '../../../components/wiring/rules.ts';
import type { Values } from '../../../components/wiring/values.ts';
import { findInstance } from '../../../hardware/presets/instances.ts';
import type { Run } from '../../../scenario/variants.ts';
import { regionsOf } from '../../failover/region-loss.ts';
import type { Margin } from '../../review/margin.ts';
import type { Simulator } from '../../simulator.ts';
import { CannotStudy, problemsText } from '../../simulator.ts';
import type { Basis } from '../basis/basis.ts';
import type { Parts } from '../candidates.ts';
import type { DesignOptions } from '../options.ts';
import type { Scaling } from '../result.ts';
import type { Need, Priced } from './appraisal.ts';
import { appraise, hasHardwareMargin, needOf, priced } from './appraisal.ts';
import { cheapestOffer, chooseOffer, nearestOf } from './choose.ts';
import { hasManyConnections, needsPooler, statedConnections } from './connections.ts';
import type { Outline } from './outline.ts';
import { outlineOf, soldAs } from './outline.ts';
import type { Variant } from './scaling.ts';
import { cheaperFrom, curveOf } from './scaling.ts';

/** What all designs of one comparison share. */
export interface Context {
  readonly basis: Basis;
  readonly simulator: Simulator;
  readonly outlines: Map<string, Run>;
  readonly wishes: DesignOptions;
  readonly margin: Margin;
  /** A design that is sure to cost more US dollars a month than this may be left too small. */
  readonly billToBeat?: number;
}

/** The numbers for `auto`, for a design that falls short, and for the curves of cost. */
const REPLICAS = { auto: [0, 1, 2, 3, 4, 5], needed: [1, 2, 3, 4, 5], curve: [2, 5] };
const WORKERS = {
  auto: [2, 3, 4, 6, 8, 12, 16],
  needed: [3, 4, 6, 8, 12, 16, 24, 32],
  curve: [2, 4, 8, 16],
};
/** The resources that each server has, unlike a hot row or a pooler. */
const OF_SERVERS = ['cpu', 'disk', 'network', 'replay'];

/** If the clients rely on a pooler, every design gets one. Throws `CannotWire`. */
export function partsOf(name: string, isPooled: boolean, machine: Values | undefined): Parts {
  const parsed = parseDesign(name, machine);
  if (!parsed.ok) throw new CannotWire(parsed.why);
  const { design, additions } = parsed;
  if (!design) throw new CannotWire(`"${name}" names no design`);
  const added = isPooled && !additions.includes(pooler) ? [pooler] : [];
  return { design, additions: [...additions, ...added] };
}

export function replicasOf({ additions }: Parts): number {
  return additions.filter((each) => each === replica).length;
}

/** Returns a design with `count` workers, or if it has no shards, with `count` more replicas. */
function withServers({ design, additions }: Parts, count: number): Parts {
  if (design.withShards) {
    return { design: count === design.shards ? design : design.withShards(count), additions };
  }
  return { design, additions: [...Array.from({ length: count }, () => replica), ...additions] };
}

/** Returns why a design cannot be built. Any other error is thrown again. */
export function refusalOf(thrown: unknown): string {
  if (thrown instanceof CannotStudy) return problemsText(thrown.problems);
  if (thrown instanceof CannotWire) return thrown.message;
  throw thrown;
}

/** Calls `use` for each count that a design can have. If it can have none, throws the reason. */
async function withCounts<Value>(
  parts: Parts,
  counts: readonly number[],
  { basis, simulator, outlines, margin }: Context,
  use: (variant: Variant) => Value,
): Promise<Value[]> {
  const [values, refusals]: [Value[], string[]] = [[], []];
  for (const count of counts) {
    try {
      const outline = await outlineOf(withServers(parts, count), basis, simulator, outlines);
      values.push(use({ need: needOf(outline, basis, margin), count }));
    } catch (thrown) {
      refusals.push(refusalOf(thrown));
    }
  }
  if (values.length === 0) throw new CannotWire(refusals[0]);
  return values;
}

/**
 * Returns the estimator's choice of servers and hardware. A design that the user has not named
 * gets a pooler if the stated connections need one. Throws `CannotWire`.
 */
export async function estimateDesign(parts: Parts, context: Context): Promise<Priced> {
  const { designs, connections } = context.wishes;
  if (connections === undefined || designs?.length || parts.additions.includes(pooler))
    return chooseServers(parts, context);
  const direct = await chooseServers(parts, context, { connections: 0 });
  if (needsPooler(direct) || hasManyConnections(direct)) {
    const additions = [...parts.additions, pooler];
    const pooled = await chooseServers({ ...parts, additions }, context);
    // A pooler that is merely advisable is not worth larger servers.
    if (needsPooler(direct) || pooled.machine.cores <= direct.machine.cores) return pooled;
  }
  return { ...direct, need: { ...direct.need, connections: statedConnections(context.basis) } };
}

/** Chooses the number of servers and their hardware. `waived` replaces parts of each need. */
async function chooseServers(
  parts: Parts,
  context: Context,
  waived: Partial<Need> = {},
): Promise<Priced> {
  const { designs, instance, replicas, workers } = context.wishes;
  const { shards = 0, hosting } = parts.design;
  const [wanted, { auto, needed }] = shards ? [workers, WORKERS] : [replicas, REPLICAS];
  const isNamed = instance !== undefined && !hosting.hasOneMachine;
  const among = async (counts: readonly number[]): Promise<Priced> => {
    const all = await withCounts(parts, counts, context, ({ need }) => {
      const instances = isNamed ? [typeNamed(instance, need.outline)] : need.instances;
      return chooseOffer({ ...need, ...waived, instances });
    });
    return priced(nearestOf(all)!);
  };
  if (wanted !== undefined) return among(wanted === 'auto' ? auto : [wanted]);
  if (isNamed || (!shards && designs?.length)) return among([shards]);
  // More workers can also hold data that is too large for the usual number.
  const plain = shards ? await among([shards]).catch(refusalOf) : await among([0]);
  if (typeof plain !== 'string' && !couldUseMoreServers(plain)) return plain;
  // A service that bills the size in use charges for the same work on any number of servers.
  const { billToBeat = Infinity } = context;
  if (typeof plain !== 'string' && plain.bill.sizes && plain.monthly > billToBeat) return plain;
  const tried = typeof plain === 'string' ? [] : [plain];
  for (const count of needed) {
    const found = await among([count]).catch(refusalOf);
    if (typeof found === 'string') continue;
    if (!lacksServers(found)) return found;
    tried.push(found);
  }
  if (typeof plain === 'string') throw new CannotWire(plain);
  // Servers that fall short only after a loss are better than too few.
  return tried.find(hasHardwareMargin) ?? plain;
}

/** Whether a server that holds data lacks the margin. */
function lacksServers({ need, offer, shortfall }: Priced): boolean {
  const own = shortfall && appraise({ ...need, isRelaxed: true }, offer).shortfall;
  return own !== null && OF_SERVERS.includes(own.kind);
}

/** Whether more servers could give a design the margin. Replicas take over only the reads. */
function couldUseMoreServers(plain: Priced): boolean {
  if (!lacksServers(plain)) return false;
  const { need } = plain;
  if (need.outline.parts.design.shards) return true;
  const [peak] = need.demands.peaks;
  const transactions = peak.transactions.map((each) =>
    each.writes ? each : { ...each, perSecond: 0 },
  );
  const writes = { ...peak, transactions };
  const demands = { peaks: [writes], grown: null, mean: writes } as const;
  return cheapestOffer({ ...need, demands, isRelaxed: true }) !== null;
}

function typeNamed(name: string, outline: Outline) {
  const instance = findInstance(name);
  const sold = instance && soldAs(instance, outline);
  if (sold) return sold;
  const [region] = regionsOf(outline.run.scenario);
  throw new CannotWire(`${outline.parts.design.hosting.name} has no ${name} in ${region}`);
}

/**
 * Returns the cost of designs against the load. A self-managed one can also be replaced by the
 * sharded design; for the user's own workload only if `hasShards`, since that needs new plans.
 */
export async function scalingOf(
  designs: readonly (readonly [name: string, chosen: Priced])[],
  context: Context,
  hasShards: boolean,
): Promise<Scaling[]> {
  const { basis } = context;
  const curveWith = async (parts: Parts, { correction }: Need) => {
    const by = parts.design.shards ? 'shards' : 'replicas';
    const { curve: counts } = parts.design.shards ? WORKERS : REPLICAS;
    const variants = await withCounts(parts, counts, context, ({ need, count }) => {
      return { need: { ...need, correction }, count };
    }).catch((thrown) => {
      if (thrown instanceof CannotWire) return [];
      throw thrown;
    });
    return curveOf(by, variants, basis);
  };
  const sharded = DESIGNS.find(({ shards }) => shards);
  const hasReads = basis.demands.peaks[0].transactions.some((t) => !t.writes && t.perSecond > 0);
  const all: Scaling[] = [];
  let byShards: ReturnType<typeof curveOf> | undefined;
  for (const [name, { need }] of designs) {
    const { parts } = need.outline;
    const others = hasReads || parts.design.shards ? [await curveWith(parts, need)] : [];
    const isReplaceable = !parts.design.shards && parts.design.hosting === sharded?.hosting;
    if (sharded && isReplaceable && (basis.isBuiltIn || hasShards)) {
      const additions = parts.additions.filter((each) => each !== replica);
      byShards ??= await curveWith({ design: sharded, additions }, need);
      others.push(byShards);
    }
    const own = curveOf('machine', [{ need, count: 0 }], basis);
    const curves = others
      .filter(({ points }) => points.length > 0)
      .map((each) => ({ ...each, cheaperFrom: cheaperFrom(each.points, own.points) }));
    if (own.points.length > 0)
      all.push({ design: name, curves: [{ ...own, cheaperFrom: null }, ...curves] });
  }
  return all;
}
