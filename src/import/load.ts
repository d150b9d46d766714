/** Turns the imported statements into transactions, clients and the length of the run. */

import { PAGE_BYTES } from '../hardware/sizes.ts';
import {
  counted,
  formatPercentDown,
  formatRoughSeconds,
  rounded,
  significant,
} from '../kernel/format.ts';
import type { SettingValue } from '../postgres/guc/settings.ts';
import type { Draft } from './draft.ts';
import { listOf, MARKS, type Notes } from './notes.ts';
import { type Group, groupStatements } from './statements/grouping.ts';
import { placeholderStatements, statementOf } from './statements/placeholder.ts';
import { type Transaction, transactionsOf } from './statements/scripts.ts';
import { type Selection, type Statement, weightOf } from './statements/selection.ts';
import { linksAmong } from './statements/statement-keys.ts';
import { statisticsOf } from './statistics.ts';
import type { SchemaOutline } from './table-outline.ts';

/** Transactions per second where no source gives a period. */
const GUESSED_RATE = 100;
const GUESSED_SECONDS = 60;
/** Keeps a run within about a minute of real time. */
const MAX_STATEMENTS_PER_RUN = 1_000_000;
const MIN_TRANSACTIONS_PER_RUN = 200;
const MIN_CLIENTS = 16;
export interface LoadInputs {
  readonly draft: Draft;
  readonly schema: SchemaOutline;
  /** Null if no source has statements. */
  readonly selection: Selection | null;
  readonly settings: ReadonlyMap<string, SettingValue>;
}

export interface Load {
  readonly transactions: readonly Transaction[];
  /** Transactions per second. */
  readonly rate: number;
  /** The share of execution time that the scenario covers, as a sentence; null without counters. */
  readonly coverage: string | null;
}

/** The mean number of statements that were executing; 0 if unknown. */
export function busyCores({ workload: { activity } }: Draft): number {
  if (activity?.seconds == null) return 0;
  return (
    activity.statements.reduce((sum, { time }) => sum + (time ?? 0), 0) / 1000 / activity.seconds
  );
}

/**
 * Sets `workload`, `duration` and `warmup`, without the statements whose SQL is in `rejected`.
 * Called again whenever the check rejects more, so its notes go to `notes`, not to the draft.
 */
export function completeLoad(
  inputs: LoadInputs,
  rejected: ReadonlySet<string>,
  notes: Notes,
): Load {
  const { draft, schema, selection } = inputs;
  const without = (groups: Group<Statement>[]) =>
    groups
      .map((group) => ({
        ...group,
        members: group.members.filter(({ statement }) => !rejected.has(statement.sql)),
      }))
      .filter(({ members }) => members.length > 0);
  const evidence = {
    begins: selection?.begins ?? null,
    transactions: draft.workload.activity?.transactions ?? null,
  };
  const hasTables = schema.tables.size > 0;
  const selected = hasTables ? (selection?.statements ?? []) : [];
  const imported = without(groupStatements(selected, evidence, linksAmong(selected, schema)));
  draft.delete(['workload']);
  let groups = imported;
  if (imported.length === 0 && hasTables) {
    const singles = (statements: Statement[]) =>
      without(groupStatements(statements, { begins: 0, transactions: null }));
    groups = singles(placeholderStatements(schema, draft.workload));
    if (groups.length === 0) groups = singles([statementOf('select', '', 'SELECT 1')]);
    const fix = 'import pg_stat_statements too, or edit workload.transactions';
    notes.guessed('', `the transactions are placeholders on the largest tables; ${fix}`);
  }
  const transactions = transactionsOf(groups, schema, draft.workload);
  if (hasTables) setTables(inputs, transactions, notes);
  else setPgbench(inputs, notes);
  const isMeasured = imported.length > 0;
  const rate = setClients(inputs, transactions, isMeasured, notes);
  if (isMeasured) noteStatements(inputs, imported, notes);
  return { transactions, rate, coverage: selection && coverageOf(selection, imported) };
}

function setTables(
  { draft, schema }: LoadInputs,
  transactions: readonly Transaction[],
  notes: Notes,
) {
  const texts = transactions.flatMap(({ lines }) => lines.map(({ text }) => text));
  const { section, guessed, partitioned } = statisticsOf(draft.workload, schema, texts);
  draft.set(['workload', 'schema'], null); // the caller knows the file's name
  if (Object.keys(section).length > 0) draft.set(['workload', 'statistics'], section);
  for (const table of guessed) draft.comment(['workload', 'statistics', table], MARKS.guessed);
  if (guessed.length > 0) {
    notes.guessed('', `row counts of ${listOf(guessed)}; correct them in workload.statistics`);
  }
  if (partitioned.length > 0) {
    notes.guessed('', `the rows of ${listOf(partitioned)} are shared evenly among the partitions`);
  }
  for (const { name, lines, buffers, walBytes } of transactions) {
    const figures = [
      ...(buffers === null ? [] : [`${rounded(buffers, 1)} buffers`]),
      ...(walBytes ? [`${Math.round(walBytes)} bytes of WAL before the commit`] : []),
    ];
    const script = lines.map(({ text }) => `${text}\n`).join('');
    const comment = figures.length > 0 ? `on the server: ${figures.join(', ')}` : undefined;
    draft.set(['workload', 'transactions', name], script, comment);
  }
}

/** Statements cannot be planned without their schema, so pgbench's workload stands in. */
function setPgbench({ draft, selection }: LoadInputs, notes: Notes): void {
  draft.set(['workload', 'pgbench'], { scale: 10 }, 'a placeholder');
  draft.set(['workload', 'transactions'], {
    read: { builtin: 'select-only' },
    write: { builtin: 'simple-update' },
  });
  const fix = selection === null ? 'a dump and pg_stat_statements' : 'the output of pg_dump -s';
  const why = selection === null ? 'no source has tables' : 'statements need their schema';
  const text = `pgbench's workload stands in, since ${why}; add ${fix} to the sources`;
  if (selection === null) notes.guessed('', text);
  else notes.warning('', text);
}

/** Returns the rate in transactions per second. */
function setClients(
  inputs: LoadInputs,
  transactions: readonly Transaction[],
  isMeasured: boolean,
  notes: Notes,
): number {
  const { draft, settings, selection } = inputs;
  const { activity } = draft.workload;
  const seconds = isMeasured ? (activity?.seconds ?? null) : null;
  const counts = transactions.length > 0 ? transactions : pgbenchMix(selection);
  const total = counts.reduce((sum, { count }) => sum + count, 0);
  // Without a period, slow statements get a rate that one core can sustain.
  const busySeconds = isMeasured
    ? selection!.statements.reduce((sum, s) => sum + (s.time ?? 0), 0) / 1000
    : 0;
  const rate = short(
    seconds === null ? Math.min(GUESSED_RATE, total / busySeconds) : total / seconds,
  );
  if (seconds === null) {
    const fix = isMeasured ? 'give --period, the time since the counters were reset' : 'edit it';
    notes.guessed('', `a rate of ${rate} transactions/s; ${fix}`);
  }
  const limit = Math.max(1, Number(settings.get('max_connections') ?? 100) - 5);
  const needed = Math.max(MIN_CLIENTS, activity?.connections ?? 0, Math.ceil(4 * busyCores(draft)));
  const app = ['workload', 'clients', 'app'];
  const count = Math.min(limit, needed);
  draft.set([...app, 'count'], count, count === activity?.connections ? undefined : 'guessed');
  const origin = seconds === null ? MARKS.guessed : `${MARKS.mean} ${formatRoughSeconds(seconds)}`;
  draft.set(
    [...app, 'rate'],
    rate < 0.01 ? `${Math.max(0.01, short(rate * 86_400))}/d` : `${rate}/s`,
    origin,
  );
  draft.set([...app, 'protocol'], 'extended', 'guessed: simple, extended or prepared');
  const servers = draft.keys(['servers']);
  const primary = servers.find((name) => !draft.get(['servers', name, 'standby_of']));
  draft.set([...app, 'connect'], draft.connect ?? primary);
  const weights = counts.map(({ name, count }) => [
    name,
    Math.max(1e-6, short((100 * count) / total)),
  ]);
  draft.set([...app, 'run'], Object.fromEntries(weights), 'percent of all transactions');
  const statements = transactions.reduce((sum, each) => sum + each.count * each.lines.length, 0);
  setDuration(inputs, seconds, rate, (rate * statements) / total, notes);
  return rate;
}

function pgbenchMix(selection: Selection | null): { name: string; count: number }[] {
  const calls = (writes: boolean) =>
    (selection?.statements ?? []).reduce((sum, s) => sum + (s.writes === writes ? s.calls : 0), 0);
  const [reads, writes] = calls(true) + calls(false) > 0 ? [calls(false), calls(true)] : [4, 1];
  return [
    { name: 'read', count: reads },
    { name: 'write', count: writes },
  ];
}

/**
 * A run starts at a checkpoint, after which the first change of each page logs a full-page image.
 * The WAL volume is therefore right only over a whole checkpoint interval, or over the measured
 * period if that was shorter.
 */
function setDuration(
  { draft, settings }: LoadInputs,
  seconds: number | null,
  rate: number,
  statementRate: number,
  notes: Notes,
): void {
  const interval = Number(settings.get('checkpoint_timeout') ?? 300e9) / 1e9;
  const wanted = seconds === null ? GUESSED_SECONDS : Math.min(seconds, interval);
  const enough = Math.min(3600, Math.max(wanted, MIN_TRANSACTIONS_PER_RUN / rate));
  const duration = Math.max(
    2,
    Math.round(Math.min(enough, MAX_STATEMENTS_PER_RUN / statementRate)),
  );
  const isShort = duration < 0.9 * wanted;
  const why = seconds! < interval ? 'as long as the measured period' : 'one checkpoint interval';
  const isExplained = seconds !== null && !isShort && enough === wanted;
  draft.set(['duration'], `${duration}s`);
  draft.comment(['duration'], isExplained ? why : '');
  draft.set(['warmup'], '0s');
  draft.delete(['start']);
  if (seconds !== null && duration < interval && hasFewImages(draft, settings)) {
    const text = 'the server logged few full-page images';
    draft.set(['start'], { full_page_images: 'logged' }, `${text}; a checkpoint would add more`);
    notes.guessed('', `${text}, so the run logs none; remove start.full_page_images to add them`);
  } else if (isShort && seconds !== null) {
    const effect = 'so full-page images make the WAL volume too high';
    notes.guessed(
      '',
      `a short run of ${duration} s, ${effect}; set duration: ${Math.round(wanted)}s`,
    );
  }
}

/** Whether full-page images were under a tenth of the WAL, as long after a checkpoint. */
function hasFewImages({ workload }: Draft, settings: LoadInputs['settings']): boolean {
  let bytes = 0;
  let images = 0;
  for (const { walBytes, fullPageImages } of workload.activity?.statements ?? []) {
    if (walBytes === null || fullPageImages === null) return false;
    bytes += walBytes;
    images += fullPageImages;
  }
  return settings.get('full_page_writes') !== false && images * PAGE_BYTES < 0.1 * bytes;
}

function noteStatements({ draft }: LoadInputs, groups: readonly Group<Statement>[], notes: Notes) {
  const { source, seconds } = draft.workload.activity!;
  const statements = statementsIn(groups);
  const period = seconds === null ? '' : `, with their rates over ${formatRoughSeconds(seconds)}`;
  notes.mapped(source, `${counted(statements.length, 'statement')}${period}`);
  const grouped = counted(groups.length, 'transaction');
  notes.guessed(source, `their grouping into ${grouped}, from call and commit counts`);
  if (statements.some(({ sql }) => sql.includes('$1'))) {
    notes.guessed(
      source,
      'parameters are drawn uniformly, and a transaction reuses its keys; real ones may be skewed',
    );
  }
  const limits = statements.filter(({ hasGuessedLimit }) => hasGuessedLimit).length;
  if (limits > 0) {
    notes.guessed(
      source,
      `LIMIT is the rows per call, and OFFSET 0, in ${counted(limits, 'statement')}`,
    );
  }
}

function statementsIn(groups: readonly Group<Statement>[]): Statement[] {
  return [...new Set(groups.flatMap(({ members }) => members.map(({ statement }) => statement)))];
}

function coverageOf({ all, control }: Selection, groups: readonly Group<Statement>[]): string {
  const covered = groups.length === 0 ? [] : [...statementsIn(groups), ...control];
  const calls = (counters: typeof all) => counters.reduce((sum, each) => sum + each.calls, 0);
  const ofCalls = `${formatPercentDown(calls(covered) / calls(all) || 0, 1)} of the calls`;
  const hasTimes = all.every(({ time }) => time !== null);
  const ofTime =
    `${formatPercentDown(weightOf(covered) / weightOf(all) || 0, 1)} of ` +
    `the execution time and `;
  return `The imported statements cover ${hasTimes ? ofTime : ''}${ofCalls}.`;
}

function short(value: number): number {
  return significant(value, 4);
}
