/** Finds the calls of built-in functions with side effects anywhere in a query. */
import { MICROSECOND, MILLISECOND, MINUTE, NEVER, SECOND } from '../../../kernel/index.ts';
import type { SessionEffects } from '../../../postgres/executor/session-effects.ts';
import { isXidFunction, type XidCall, xidCallOf } from '../../../postgres/executor/xid-calls.ts';
import { IGNORED_FUNCTIONS } from '../../../unmodelled/functions.ts';
import { effectOfSet } from '../ignored-settings.ts';
import type { Token, Tokens } from '../lexer.ts';
import { constantOf, type Expression, type Names } from '../pgbench/expression.ts';
import type { Environment } from '../pgbench/functions.ts';
import { toDouble } from '../pgbench/values.ts';
import { Refusal } from '../problem.ts';
import type { Template } from '../template.ts';
import { closingBracket, splitList, sqlValue } from './computed-values.ts';
import { isServerFunction, readServerCall } from './server-calls.ts';
import { settingChange } from './settings.ts';

/** The effects of one execution; undefined if an argument has no value. */
export type EffectsFor = (environment: Environment) => SessionEffects | undefined;

interface Call {
  readonly name: Token;
  readonly given: readonly Token[][];
  /** The indexes of the call's first and last tokens. */
  readonly from: number;
  readonly to: number;
}

const ARGUMENTS: ReadonlyMap<string, number> = new Map([
  ['pg_sleep', 1],
  ['pg_sleep_for', 1],
  ['pg_sleep_until', 1],
  ['pg_notify', 2],
  ['set_config', 3],
]);

const QUERIES = ['select', 'insert', 'update', 'delete', 'with', 'values', 'merge', 'declare'];

const WRITES = ['insert', 'update', 'merge'];

const NO_TABLE: Template = {
  verb: 'select',
  relation: null,
  rows: { kind: 'none' },
  details: null,
};

export interface Calls {
  readonly effects: EffectsFor;
  readonly notifies: boolean;
  /** The whole statement, if it consists of these calls only and so needs no plan. */
  readonly template: Template | null;
}

/** Whether a script's reader simulates or reports the calls of this function in a statement. */
export function isReadWithScript(name: string): boolean {
  return isSimulated(name) || IGNORED_FUNCTIONS.has(name);
}

function isSimulated(name: string): boolean {
  return ARGUMENTS.has(name) || isServerFunction(name) || isXidFunction(name);
}

/** Finds the calls without taking a token; null if there is none. */
export function readCalls(tokens: Tokens, names: Names): Calls | null {
  const { all } = tokens;
  if (!tokens.isWord(...QUERIES)) return null;
  warnOfIgnoredCalls(tokens);
  // The nextval() of a row that is written is the key which the model gives to that row.
  const writes = hasWord(all, WRITES);
  const calls = callsIn(all).filter(({ name }) => !writes || name.value !== 'nextval');
  if (calls.length === 0) return null;
  if (tokens.isWord('declare')) {
    for (const { name } of calls)
      tokens.warn(name, 'is ignored in a cursor', name.value === 'set_config' ? 'plan' : 'work');
    return null;
  }
  const xidCalls = calls
    .filter(({ name }) => isXidFunction(name.value))
    .map((call) => readXidCall(call, tokens, writes));
  const takesXid = xidCalls.length > 0;
  // Postgres checks the arguments of those functions, and the script may store their results.
  const isAlone = !takesXid && standAlone(all, calls);
  const isPerRow = hasWord(all, PER_ROW);
  const parts = calls.flatMap((call) => {
    if (isXidFunction(call.name.value)) return [];
    if (!isAlone && isPerRow && call.name.value.startsWith('pg_sleep')) {
      tokens.warn(
        call.name,
        'is simulated as one sleep after the query, however many rows it has',
        'work',
      );
    }
    if (!isAlone && isPerRow && isServerFunction(call.name.value)) {
      tokens.warn(
        call.name,
        'is simulated as one call after the query, whatever its conditions',
        'plan',
      );
    }
    return effectOf(call, tokens, names) ?? [];
  });
  const callsServer = calls.some(({ name }) => isServerFunction(name.value));
  const effects: EffectsFor = (environment) => {
    const each = parts.map((part) => part(environment));
    if (!each.every((one) => one !== undefined)) return undefined;
    return {
      sleep: each.reduce((sum, { sleep = 0 }) => sum + sleep, 0),
      settings: each.flatMap(({ settings = [] }) => settings),
      notifies: each.some(({ notifies }) => notifies),
      ...(takesXid && { xidCalls }),
      ...(callsServer && { calls: each.flatMap((one) => one.calls ?? []) }),
    };
  };
  const notifies = calls.some(({ name }) => name.value === 'pg_notify');
  return { effects, notifies, template: isAlone ? NO_TABLE : null };
}

/** Words after which a call may be evaluated more often than once, or never. */
const PER_ROW = ['from', 'where', 'case', 'update', 'values'];

function hasWord(tokens: readonly Token[], words: readonly string[]): boolean {
  return tokens.some(({ kind, value }) => kind === 'name' && words.includes(value));
}

function warnOfIgnoredCalls(tokens: Tokens): void {
  tokens.all.forEach((token, at) => {
    if (token.kind !== 'name' || tokens.all[at + 1]?.text !== '(') return;
    if (!IGNORED_FUNCTIONS.has(token.value)) return;
    const { gap } = IGNORED_FUNCTIONS.effectOf(token.value);
    if (gap !== 'none')
      tokens.warn(token, 'is not simulated: the call takes no time and has no effect', gap);
  });
}

/** Reads a call that can take a transaction ID. It is made once, after the query. */
function readXidCall({ name, given, from, to }: Call, tokens: Tokens, writes: boolean): XidCall {
  const sequence = given[0]!.find(({ kind }) => kind === 'text')?.value ?? '';
  const call = xidCallOf(name.value, sequence);
  const around = tokens.all.toSpliced(from, to - from + 1);
  if (call.does === 'nextval' && hasWord(around, ['from'])) {
    const why = 'is simulated as one call that always writes WAL, however many rows the query has';
    tokens.warn(name, why, 'overstated');
    return { ...call, isRepeated: true };
  }
  if (!writes && hasWord(around, ['case', 'where']))
    tokens.warn(name, 'is always called, whatever the conditions of the query', 'overstated');
  return call;
}

function callsIn(all: readonly Token[]): Call[] {
  return all.flatMap((name, at) => {
    if (name.kind !== 'name' || all[at + 1]?.text !== '(') return [];
    if (!isSimulated(name.value)) return [];
    const wanted = ARGUMENTS.get(name.value);
    const to = closingBracket(all, at + 1);
    if (to < 0) throw new Refusal(all[at + 1]!, 'has no closing bracket');
    const given = splitList(all.slice(at + 2, to));
    if (wanted && (given.length !== wanted || given.some((each) => each.length === 0))) {
      throw new Refusal(name, `takes ${wanted} argument${wanted > 1 ? 's' : ''}`);
    }
    return [{ name, given, from: all[at - 1]?.text === '.' ? at - 2 : at, to }];
  });
}

/** `SELECT call [AS name], ...` or `SELECT * FROM call`, without subqueries in the arguments. */
function standAlone(all: readonly Token[], calls: readonly Call[]): boolean {
  const shape = all.slice(0, -1).map(({ kind, text, value }, at) => {
    const call = calls.find(({ from, to }) => from <= at && at <= to);
    const isKeyword = kind === 'name' && ['select', 'from', 'as'].includes(value);
    if (call !== undefined && value !== 'select') return at === call.from ? 'f' : '';
    return isKeyword
      ? value.toUpperCase()
      : kind === 'name'
        ? 'n'
        : text === '*' || text === ','
          ? text
          : '?';
  });
  return /^SELECT(\*FROMf|f((AS)?n)?(,f((AS)?n)?)*)$/.test(shape.join(''));
}

function effectOf({ name, given }: Call, tokens: Tokens, names: Names): EffectsFor | null {
  if (name.value === 'pg_notify') return () => ({ notifies: true });
  if (isServerFunction(name.value)) {
    const call = readServerCall(name, given, tokens);
    return call && (() => ({ calls: [call] }));
  }
  if (name.value === 'set_config') {
    try {
      return configOf(name, given, tokens, names);
    } catch (thrown) {
      if (!(thrown instanceof Refusal) || thrown.token.startsWith(':')) throw thrown;
      tokens.warn(name, `is ignored: ${thrown.token} ${thrown.why}`, 'errors');
      return null;
    }
  }
  const [argument] = given;
  const seconds =
    name.value === 'pg_sleep' ? sqlValue(argument!, names) : intervalOf(argument!, names);
  if (seconds === null || name.value === 'pg_sleep_until') {
    tokens.warn(
      name,
      'takes no time, because its duration is not known; write pg_sleep(SECONDS)',
      'work',
    );
    return null;
  }
  return (environment) => {
    const value = seconds.value(environment);
    if (value === undefined) return undefined;
    return {
      sleep: Math.min(NEVER, Math.max(0, Math.round((toDouble(value) ?? 0) * SECOND))) || 0,
    };
  };
}

function configOf(
  call: Token,
  given: Call['given'],
  tokens: Tokens,
  names: Names,
): EffectsFor | null {
  const [name, value, isLocal] = given.map(withoutCast) as [Token[], Token[], Token[]];
  const scope = isLocal.length === 1 ? isLocal[0]!.value.toLowerCase() : '';
  const setting = name[0]!;
  if (name.length !== 1 || setting.kind !== 'text' || !/^(t|true|on|f|false|off)$/.test(scope)) {
    const why = [...name, ...isLocal].some(({ text }) => text === '$')
      ? 'its name or is_local is a $n, as after an import; fill them in if the setting matters'
      : 'its name or is_local is not a literal value';
    tokens.warn(
      call,
      `is ignored, because ${why}`,
      setting.kind === 'text' ? effectOfSet(setting.value) : 'none',
    );
    return null;
  }
  const named = { ...setting, value: setting.value.toLowerCase() };
  const isDefault = value[0]!.kind === 'name' && value[0]!.value === 'null';
  const isForSession = /^(f|off)/.test(scope);
  const change = settingChange(tokens, names, named, isDefault ? null : value, isForSession);
  if (change === null) return null;
  return (environment) => {
    const settings = typeof change === 'function' ? change(environment) : change;
    return settings && { settings: [settings] };
  };
}

function withoutCast(tokens: readonly Token[]): readonly Token[] {
  return tokens.at(-2)?.text === '::' ? tokens.slice(0, -2) : tokens;
}

const INTERVAL_UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(us|usecs?|microseconds?)$/, MICROSECOND],
  [/^(ms|msecs?|milliseconds?)$/, MILLISECOND],
  [/^(|s|secs?|seconds?)$/, SECOND],
  [/^(m|mins?|minutes?)$/, MINUTE],
  [/^(h|hrs?|hours?)$/, 60 * MINUTE],
  [/^(d|days?)$/, 24 * 60 * MINUTE],
];

/** The seconds of `'1 min 5 s'`, `interval '00:00:01'` or `:n * interval '1 ms'`; else null. */
function intervalOf(tokens: readonly Token[], names: Names): Expression | null {
  const rest = tokens.filter(
    ({ kind, value }, at) =>
      !(kind === 'name' && value === 'interval') &&
      !(value === '::' && tokens[at + 1]?.value === 'interval'),
  );
  const literal = rest.find(({ kind }) => kind === 'text');
  const seconds = literal === undefined ? null : secondsOf(literal.value);
  if (seconds === null) return null;
  if (rest.length === 1) return constantOf(seconds);
  const number: Token = { ...literal!, kind: 'double', text: String(seconds) };
  return sqlValue(
    rest.map((each) => (each === literal ? number : each)),
    names,
  );
}

function secondsOf(text: string): number | null {
  const clock = /^(\d+):(\d+)(?::(\d+(?:\.\d+)?))?$/.exec(text.trim());
  if (clock !== null)
    return Number(clock[1]) * 3600 + Number(clock[2]) * 60 + Number(clock[3] ?? 0);
  const part = /\s*(\d+\.?\d*|\.\d+)\s*([a-z]*)\s*/gy;
  const parts = [...text.toLowerCase().matchAll(part)];
  if (text === '' || parts.map(([whole]) => whole).join('').length !== text.length) return null;
  let seconds = 0;
  for (const [, amount, word] of parts) {
    const unit = INTERVAL_UNITS.find(([pattern]) => pattern.test(word!));
    if (unit === undefined) return null;
    seconds += (Number(amount) * unit[1]) / SECOND;
  }
  return seconds;
}
