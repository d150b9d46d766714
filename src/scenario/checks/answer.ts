/**
 * Resolves `figures` and `conclusion`. They may name a server or a variant that an edit has
 * removed, so only a name that no scenario can measure is a problem.
 */
import type { StatedFigure } from '../../measure/result.ts';
import type { Path } from '../problem.ts';
import type { Context } from '../resolve/context.ts';
import {
  type Comparison,
  metricsIn,
  metricsOf,
  parseExpression,
  splitReference,
} from './expression.ts';
import { isMetricName, knownMetric, type MetricScope } from './metric-names.ts';
import { quoted, resolveComparisons } from './resolve.ts';

export interface Conclusion {
  /** The sentences on one line, with their placeholders. */
  readonly says: string;
  readonly expect: readonly Comparison[];
}

/** A result of one run that a conclusion quotes or compares. */
export interface NamedResult {
  readonly variant: string;
  readonly metric: string;
}

const PLACEHOLDER = /\{([^{}]*)\}/g;

export function resolveFigures(context: Context, scope: MetricScope): StatedFigure[] {
  const { findings, file } = context;
  warnWithoutClients(context, 'figures', scope);
  return (file.figures ?? []).map(({ label, metric }, i) => {
    const path = ['figures', i, 'metric'];
    const parsed = parseExpression(metric);
    if (!parsed.ok) {
      findings.problem(path, parsed.error.why, { offset: parsed.error.offset });
      return { metric };
    }
    const names = metricsIn(parsed.expression);
    if (names.length === 0) findings.problem(path, 'names no metric; write one such as errors');
    else if (parsed.expression.kind !== 'metric' && label === undefined)
      findings.problem(path, 'is an expression, so its row needs a label');
    for (const { name, offset } of names) {
      const own = splitReference(name);
      if (own.variant === null) checkName(context, path, name, offset, scope);
      else {
        const why = 'names a run, but a row shows the figure of every run';
        findings.problem(path, why, { offset, what: quoted(name), nearest: own.metric });
      }
    }
    return { ...(label !== undefined && { label: oneLine(label) }), metric: metric.trim() };
  });
}

/** Returns the metrics that a figure's expression names. */
export function metricsInText(text: string): string[] {
  const parsed = parseExpression(text);
  return parsed.ok ? metricsIn(parsed.expression).map(({ name }) => name) : [];
}

export function resolveConclusion(context: Context, scope: MetricScope): Conclusion | undefined {
  const { findings, file } = context;
  if (file.conclusion === undefined) return undefined;
  warnWithoutClients(context, 'conclusion', scope);
  const { says } = file.conclusion;
  const path = ['conclusion', 'says'];
  for (const { 1: inner = '', index } of says.matchAll(PLACEHOLDER)) {
    const name = inner.trim();
    const parsed = parseExpression(name);
    const isName = parsed.ok && parsed.expression.kind === 'metric';
    if (isName && splitReference(name).variant !== null)
      checkName(context, path, name, index + 1, scope);
    else {
      const why = 'is not a placeholder; write {base.METRIC} or {variants.NAME.METRIC}';
      findings.problem(path, why, { offset: index, what: quoted(`{${name}}`) });
    }
  }
  const offset = says.replace(PLACEHOLDER, (whole) => ' '.repeat(whole.length)).search(/[{}]/);
  if (offset >= 0)
    findings.problem(path, 'has a brace without its partner; complete the placeholder', { offset });

  const at = ['conclusion', 'expect'];
  const expect = resolveComparisons(context, at, file.conclusion.expect, null);
  for (const [i, comparison] of expect.entries())
    for (const { name, offset } of metricsOf(comparison))
      checkName(context, [...at, i], name, offset, scope);
  return { says: oneLine(says), expect };
}

/** Returns the results that a conclusion quotes or compares. A name alone is one of the base. */
export function resultsNamedBy({ says, expect }: Conclusion): NamedResult[] {
  const quotedNames = [...says.matchAll(PLACEHOLDER)].map(([, name]) => name!);
  return [...quotedNames, ...expect.flatMap(metricsOf).map(({ name }) => name)].map(resultNamed);
}

/** Returns the sentences with `textOf` each placeholder's result in its place. */
export function fillIn({ says }: Conclusion, textOf: (result: NamedResult) => string): string {
  return says.replace(PLACEHOLDER, (_, name: string) => textOf(resultNamed(name)));
}

function resultNamed(name: string): NamedResult {
  const { variant, metric } = splitReference(name.trim());
  return { variant: variant ?? 'base', metric };
}

function warnWithoutClients({ findings, file }: Context, key: string, scope: MetricScope): void {
  if (file.steps === undefined || scope.clients.length > 0) return;
  const why = 'is ignored, because the report of steps without a workload is their transcript';
  findings.warnings.push({ code: 'ignored-key', gap: 'none', path: [key], why, atKey: true });
}

function checkName(
  { findings }: Context,
  path: Path,
  name: string,
  offset: number,
  scope: MetricScope,
): void {
  const { metric } = splitReference(name);
  const verdict = isMetricName(metric) ? null : knownMetric(metric, scope);
  if (verdict === null || verdict.known) return;
  const nearest = verdict.nearest && name.slice(0, -metric.length) + verdict.nearest;
  findings.problem(path, verdict.why ?? 'is not a metric', { offset, what: quoted(name), nearest });
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ');
}
