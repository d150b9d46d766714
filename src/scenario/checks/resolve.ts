import { MINUTE, type Nanoseconds, toSeconds } from '../../kernel/time.ts';
import { familyOfGauge } from '../../measure/catalog.ts';
import { findInvariant, INVARIANTS } from '../../measure/invariants/catalog.ts';
import type { InvariantDefinition } from '../../measure/invariants/invariant.ts';
import type { Promised } from '../../measure/invariants/watches.ts';
import type { FaultKind } from '../catalog-types.ts';
import type { AcceptedCause, Alert, Claim, Hunt, HuntedKind } from '../model.ts';
import { naturalEntries } from '../natural-order.ts';
import { MOST_PROBLEMS, type Path } from '../problem.ts';
import type { Context } from '../resolve/context.ts';
import { FaultTargets, type Named } from '../resolve/targets.ts';
import type { ScenarioFile } from '../schema/root.ts';
import { nearest } from '../suggest.ts';
import { parseDuration, parseSize } from '../units.ts';
import { findMissingUnits, findWrongUnit } from './dimensions.ts';
import {
  type Comparison,
  metricsOf,
  parseComparison,
  referencesOf,
  splitReference,
} from './expression.ts';
import { knownMetric, type MetricScope } from './metric-names.ts';

/** Parses a list of comparisons and checks that each metric can exist. */
export function resolveComparisons(
  context: Context,
  path: Path,
  texts: readonly string[] | undefined,
  scope: MetricScope | null,
): Comparison[] {
  return (texts ?? []).flatMap((text, i) => {
    // No more are reported, and a suggestion for each misspelt metric takes long.
    if (context.findings.problems.length >= MOST_PROBLEMS) return [];
    const at = [...path, i];
    const parsed = parseComparison(text);
    if (parsed.ok) {
      checkMetrics(context, at, parsed.comparison, scope);
      return [parsed.comparison];
    }
    const { why, offset, nearest: hint } = parsed.error;
    context.findings.problem(at, why, { offset, nearest: hint, what: quoted(text) });
    return [];
  });
}

export function quoted(text: string): string {
  return `"${text.length > 60 ? `${text.slice(0, 60)}...` : text}"`;
}

function checkMetrics(
  context: Context,
  path: Path,
  comparison: Comparison,
  scope: MetricScope | null,
): void {
  const isKnown = context.options.knownMetric ?? knownMetric;
  for (const { name, offset } of metricsOf(comparison)) {
    // Another run's metrics are checked once all runs are resolved.
    if (scope === null || splitReference(name).variant !== null) continue;
    const verdict = isKnown(name, scope);
    if (verdict.known) continue;
    context.findings.problem(path, verdict.why ?? 'is not a metric of this scenario', {
      offset,
      what: quoted(name),
      nearest: asReference(context, name) ?? verdict.nearest,
    });
  }
  checkUnits(context, path, comparison);
}

/** Returns `variants.NAME.METRIC` for a name that has a variant's name without that prefix. */
function asReference({ file }: Context, name: string): string | undefined {
  const rest = name.replace(/^variant\./, '');
  const isOfVariant = Object.keys(file.variants ?? {}).some((each) => rest.startsWith(`${each}.`));
  return isOfVariant ? `variants.${rest}` : undefined;
}

function checkUnits({ findings }: Context, path: Path, comparison: Comparison): void {
  for (const { why, offset } of findMissingUnits(comparison))
    findings.warning('likely-mistake', path, why, { offset, what: quoted(comparison.text) });
  const wrong = findWrongUnit(comparison);
  if (wrong === undefined) return;
  findings.problem(path, wrong.why, { offset: wrong.offset, what: quoted(comparison.text) });
}

/** Resolves the scenario's claims and checks that their ids are unique. */
export function resolveClaims(context: Context, scope: MetricScope): Claim[] {
  const ids = new Set<string>();
  return (context.file.claims ?? []).map((given, i) => {
    const path = ['claims', i];
    const { id, says, source } = given;
    const variant = given.variant === context.file.base?.name ? undefined : given.variant;
    if (ids.has(id))
      context.findings.problem([...path, 'id'], `another claim already has the id ${id}`);
    ids.add(id);
    if (variant !== undefined) checkVariant(context, [...path, 'variant'], variant);
    checkEvidence(context, path, given);
    const own = (variant ?? 'base') === 'base' ? scope : null;
    const expect = resolveComparisons(context, [...path, 'expect'], given.expect ?? [], own);
    const { command, not_simulated: notSimulated, fact, fact_source: factSource } = given;
    const notes = {
      byConstruction: given.by_construction,
      command,
      notSimulated,
      fact,
      factSource,
    };
    return { id, says, source: source ?? '', variant: variant ?? null, expect, ...notes };
  });
}

type ClaimFile = NonNullable<ScenarioFile['claims']>[number];

/** Checks that a claim has exactly one kind of evidence, and no key that would be ignored. */
function checkEvidence({ findings }: Context, path: Path, given: ClaimFile): void {
  const keys = ['expect', 'command', 'not_simulated'] as const;
  const [first, second] = keys.filter((key) => given[key] !== undefined);
  if (first === undefined) {
    findings.problem(path, 'needs expect, or else command or not_simulated');
  } else if (second !== undefined) {
    findings.problem([...path, second], `cannot be combined with ${first}; remove one of them`);
  } else if (first !== 'expect') {
    for (const key of ['variant', 'by_construction'] as const) {
      if (given[key] === undefined) continue;
      findings.problem([...path, key], `has no effect with ${first}; remove it`);
    }
  }
  if (given.fact_source !== undefined && given.fact === undefined) {
    findings.problem([...path, 'fact_source'], 'needs a fact; add one, or use source');
  }
}

function checkVariant(context: Context, path: Path, variant: string): void {
  const names = Object.keys(context.file.variants ?? {});
  if (variant === 'base' || names.includes(variant)) return;
  const why = 'is not a variant of this scenario';
  context.findings.problem(path, why, { nearest: nearest(variant, ['base', ...names]) });
}

/** Prometheus's default evaluation interval. */
const EVALUATION_INTERVAL = MINUTE;

/** Resolves the alerts, in natural order. They may use only metrics with a current value. */
export function resolveAlerts(context: Context, scope: MetricScope): Alert[] {
  return naturalEntries(context.file.alerts ?? {}).flatMap(([name, given]) => {
    const { when, for: holdsFor = 0, every = EVALUATION_INTERVAL } = given;
    const path = ['alerts', name, 'when'];
    const parsed = parseComparison(when);
    if (parsed.ok) {
      checkGauges(context, path, parsed.comparison, scope, 'an alert');
      checkUnits(context, path, parsed.comparison);
      return [{ name, when: parsed.comparison, holdsFor, every }];
    }
    const { why, offset, nearest: hint } = parsed.error;
    context.findings.problem(path, why, { offset, nearest: hint, what: quoted(when) });
    return [];
  });
}

/** Checks that a comparison names only gauges and `others`. `subject` is, say, "an alert". */
export function checkGauges(
  context: Context,
  path: Path,
  when: Comparison,
  scope: MetricScope,
  subject: string,
  others: readonly string[] = [],
): void {
  for (const { name, offset } of metricsOf(when)) {
    if (others.includes(name)) continue;
    if (splitReference(name).variant !== null) {
      const why = `names a run, but ${subject} is evaluated during its own run; use a number`;
      context.findings.problem(path, why, { offset, what: quoted(name) });
      continue;
    }
    const verdict = knownMetric(`${name}.end`, scope);
    if (verdict.known && familyOfGauge(name)) continue;
    const hint = verdict.known ? undefined : verdict.nearest?.replace(/\.\w+$/, '');
    const why =
      (verdict.known ? undefined : verdict.why) ??
      `has no instantaneous value; ${subject} needs a gauge, named without a suffix such as .max` +
        (others.length > 0 ? `, or one of ${others.join(', ')}` : '');
    context.findings.problem(path, why, {
      offset,
      what: quoted(name),
      nearest: nearest(name, others) ?? hint,
    });
  }
}

/** Resolves the invariants and their limits, rejecting unknown names. */
export function resolveInvariants(context: Context): Promised[] {
  return (context.file.invariants ?? []).flatMap((given, i) => {
    const path = ['invariants', i];
    const entries = typeof given === 'string' ? [[given, null] as const] : Object.entries(given);
    return entries.flatMap(([name, limit]) => {
      const found = findInvariant(name);
      if (found) return [{ name, limit: limitOf(context, [...path, name], found, limit) }];
      const names = INVARIANTS.map((each) => each.name);
      const why = `is not an invariant; expected one of ${names.join(', ')}`;
      context.findings.problem(path, why, { what: quoted(name), nearest: nearest(name, names) });
      return [];
    });
  });
}

function limitOf(
  context: Context,
  path: Path,
  { name, limit }: InvariantDefinition,
  given: string | number | null,
): number {
  if (limit === null) {
    if (given !== null)
      context.findings.problem(path, `${name} does not take a limit`, { atKey: true });
    return 0;
  }
  if (given === null) return limit.default;
  const parsed = limit.unit === 'seconds' ? parseDuration(given) : parseSize(given);
  if (parsed.ok) return parsed.value;
  context.findings.problem(path, parsed.why, { nearest: parsed.nearest });
  return limit.default;
}

/** The default maximum number of faults at a time. */
export const FAULTS_AT_MOST = 3;

type GivenAccepted = NonNullable<NonNullable<ScenarioFile['hunt']>['accept']>[number];

function resolveAccepted(entry: GivenAccepted): AcceptedCause {
  if (typeof entry === 'string')
    return {
      cause: entry,
      size: { downtime: Infinity, lostCommits: Infinity, splitBrain: Infinity },
    };
  const secondsOf = (length: Nanoseconds | 'unending' = 0): number =>
    length === 'unending' ? Infinity : toSeconds(length);
  const size = {
    downtime: secondsOf(entry.downtime),
    lostCommits: entry.lost_commits ?? 0,
    splitBrain: secondsOf(entry.split_brain),
  };
  return { cause: entry.cause, size };
}

/** Resolves the faults that a hunt may draw, in file order. */
export function resolveHunt(context: Context, named: Named, scope: MetricScope): Hunt | null {
  const { hunt } = context.file;
  if (hunt === undefined) return null;
  const kindsAt = (key: 'faults' | 'except') =>
    hunt[key]?.flatMap((given, i) => kindsOf(context, named, ['hunt', key, i], given));
  return {
    faults: kindsAt('faults') ?? null,
    except: kindsAt('except') ?? [],
    accept: (hunt.accept ?? []).map(resolveAccepted),
    slo: resolveHuntedChecks(context, ['hunt', 'slo'], hunt.slo ?? [], scope),
    atMost: hunt.at_most ?? FAULTS_AT_MOST,
    isCountLimited: hunt.at_most !== undefined,
    permanentLosses: hunt.permanent_losses ?? null,
    duration: hunt.duration ?? null,
  };
}

/**
 * Resolves the checks that every fault schedule must pass. A search shows no warnings, so a number
 * that seems to lack its unit is an error.
 */
export function resolveHuntedChecks(
  context: Context,
  path: Path,
  texts: readonly string[],
  scope: MetricScope,
): Comparison[] {
  const namesRun = 'names a run, but each fault schedule is judged alone; use a number';
  for (const [i, text] of texts.entries()) {
    const parsed = parseComparison(text);
    if (!parsed.ok) continue;
    const references = referencesOf(parsed.comparison).map((each) => ({ ...each, why: namesRun }));
    for (const { why, offset } of [...references, ...findMissingUnits(parsed.comparison)])
      context.findings.problem([...path, i], why, { offset, what: quoted(text) });
  }
  return resolveComparisons(context, path, texts, scope);
}

type HuntedFile = NonNullable<NonNullable<ScenarioFile['hunt']>['faults']>[number];

function kindsOf(context: Context, named: Named, path: Path, given: HuntedFile): HuntedKind[] {
  if (typeof given === 'string') return [{ kind: given, targets: null }];
  const targets = new FaultTargets(context, named);
  return Object.entries(given).map(([kind, names]) => {
    targets.read([...path, kind], names, true);
    return { kind: kind as FaultKind, targets: names };
  });
}
