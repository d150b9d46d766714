/**
 * Decides which backend may run a statement. Source: context/pool_query_context.c
 * (send_to_where); protocol/pool_pg_utils.c (select_load_balancing_node).
 */
import type { Statement, Verb } from '../../postgres/protocol/statement.ts';
import type { Backend, PgpoolContext } from './context.ts';
import type { PgpoolSettings } from './settings.ts';

/** `both` is the primary and the backend of the session's reads. */
export type Destination = 'primary' | 'either' | 'both';

const FOR_BOTH: readonly Verb[] = [
  ...(['begin', 'commit', 'rollback', 'set'] as const),
  ...(['savepoint', 'release', 'rollback to'] as const),
];

/** A SELECT that locks rows, calls a routine or uses the session's state counts as a write. */
export function destinationOf({ verb, commit, details, origin }: Statement): Destination {
  if (FOR_BOTH.includes(verb)) return 'both';
  if (verb !== 'select' || commit !== null || origin?.needs || origin?.creates) return 'primary';
  if (details === null) return 'either';
  const { rowLock, advisory, routines, effects, job } = details;
  return rowLock || advisory || routines || effects || job ? 'primary' : 'either';
}

/** Returns the copy of a statement for a standby, which may lack what only a primary accepts. */
export function forStandby(statement: Statement): Statement {
  const { type, verb, relation, key, prepared, origin = null, jobWeight = null } = statement;
  const settings = statement.details?.settings;
  const needsPrimary = settings?.isolation === 'serializable' || settings?.readOnly === false;
  const details = needsPrimary ? { ...statement.details!, settings: {} } : statement.details;
  const unmeasured = { commit: null, usage: null, session: -1 };
  return { type, verb, relation, key, prepared, details, origin, jobWeight, ...unmeasured };
}

export function isLagging({ delay }: Backend, settings: PgpoolSettings): boolean {
  const threshold = settings.delay_threshold_by_time || settings.delay_threshold;
  return threshold > 0 && delay > threshold;
}

/** Draws one of `backends` by weight. Returns `writer` if the lag rules out all standbys. */
export function chooseReader(
  { settings, random }: PgpoolContext,
  backends: readonly Backend[],
  writer: Backend,
): Backend {
  const draw = (among: readonly Backend[]) => {
    let rest = random.uniform() * among.reduce((sum, { weight }) => sum + weight, 0);
    return among.find(({ weight }) => {
      rest -= weight;
      return rest < 0;
    });
  };
  if (!settings.load_balance_mode) return writer;
  const chosen = draw(backends) ?? backends[0] ?? writer;
  if (!settings.prefer_lower_delay_standby || !isLagging(chosen, settings)) return chosen;
  const fit = backends.filter((b) => b !== writer && b.weight > 0 && !isLagging(b, settings));
  const least = Math.min(...fit.map(({ delay }) => delay));
  return draw(fit.filter(({ delay }) => delay === least)) ?? writer;
}
