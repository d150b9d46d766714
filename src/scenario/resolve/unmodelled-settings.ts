/** Tells which of PostgreSQL's unmodelled settings leave a gap. Most change no result. */
import type { Declared } from '../../measure/uncertainty/gaps.ts';
import { type Effect, harmless } from '../../unmodelled/effects.ts';

export function asEffect(gap: Declared): Effect {
  return gap === 'none' ? harmless('it changes no result') : { gap };
}

/** The gaps that these settings leave at any value but their default. */
const WHEN_CHANGED: Readonly<Record<string, Declared>> = {
  backend_flush_after: 'plan',
  debug_discard_caches: 'work',
  debug_io_direct: 'plan',
  debug_parallel_query: 'work',
  debug_print_parse: 'work',
  debug_print_plan: 'work',
  debug_print_rewritten: 'work',
  default_transaction_deferrable: 'waits',
  exit_on_error: 'errors',
  force_parallel_mode: 'work',
  log_duration: 'work',
  log_executor_stats: 'work',
  log_parser_stats: 'work',
  log_planner_stats: 'work',
  log_statement_stats: 'work',
  old_snapshot_threshold: 'errors',
  post_auth_delay: 'waits',
  pre_auth_delay: 'waits',
  temp_file_limit: 'errors',
  wal_consistency_checking: 'work',
};

/** Settings that cost time in every statement, but only at these values. */
const COSTLY: Readonly<Record<string, RegExp>> = {
  log_statement: /^(?:mod|all)$/i,
  log_min_duration_statement: /^0$/,
  'auto_explain.log_analyze': /^(?:on|true|yes|1)$/i,
  'auto_explain.log_min_duration': /^0\D*$/,
  'pgaudit.log': /(?<!-)\b(?:all|read|write)\b/i,
};

/** Returns the gap that a setting leaves whose value is not its default. */
export function gapOfSetting(name: string, value: unknown): Declared {
  if (Object.hasOwn(COSTLY, name)) return COSTLY[name]!.test(String(value)) ? 'work' : 'none';
  return Object.hasOwn(WHEN_CHANGED, name) ? WHEN_CHANGED[name]! : 'none';
}
