/** Statements that drivers and ORMs send about their session: SET, SHOW, DISCARD, NOTIFY, ... */
import { RESET_ALL, type SessionEffects } from '../../../postgres/executor/session-effects.ts';
import type { TransactionSettings } from '../../../postgres/protocol/statement.ts';
import type { Token, Tokens } from '../lexer.ts';
import type { Names } from '../pgbench/expression.ts';
import type { ReadTemplate } from '../program.ts';
import { PLAIN, type Template } from '../template.ts';
import { type SettingChange, settingChange, settingNamed } from './settings.ts';
import { transactionModes } from './transactions.ts';

/** A statement that costs a round trip and does nothing else. */
export const ROUND_TRIP: Template = {
  verb: 'set',
  relation: null,
  rows: { kind: 'none' },
  details: null,
};

type Reader = (tokens: Tokens, names: Names, first: Token) => Template;

const READERS: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ['set', set],
  ['reset', reset],
  ['show', show],
  ['discard', discard],
  ['deallocate', deallocate],
  ['listen', listen],
  ['unlisten', (tokens) => skipOperand(tokens, ROUND_TRIP)],
  ['notify', notify],
]);

export const SESSION_WORDS: readonly string[] = [...READERS.keys()];

/** Reads such a statement; null if it is another one. */
export function sessionStatement(tokens: Tokens, names: Names): ReadTemplate | null {
  const read = tokens.next.kind === 'name' ? READERS.get(tokens.next.value) : undefined;
  if (read === undefined) return null;
  const first = tokens.take();
  const template = read(tokens, names, first);
  tokens.expectEnd(`is unexpected in ${first.value.toUpperCase()}; is a semicolon missing?`);
  return template;
}

function setting(change: SettingChange | null): ReadTemplate {
  if (change === null) return ROUND_TRIP;
  if (typeof change !== 'function')
    return { ...ROUND_TRIP, details: { ...PLAIN, settings: change } };
  return {
    ...ROUND_TRIP,
    effects: (environment) => {
      const settings = change(environment);
      return settings && { settings: [settings] };
    },
  };
}

function having(effects: SessionEffects): Template {
  return { ...ROUND_TRIP, details: { ...PLAIN, effects } };
}

/** Settings with a syntax of their own. */
const PHRASES: readonly (readonly [words: string[], name: string])[] = [
  [['time', 'zone'], 'timezone'],
  [['session', 'authorization'], 'session_authorization'],
  [['transaction', 'isolation', 'level'], 'transaction_isolation'],
  [['xml', 'option'], 'xmloption'],
  [['names'], 'client_encoding'],
  [['schema'], 'search_path'],
  [['role'], 'role'],
];

function settingName(tokens: Tokens): Token & { readonly isPhrase?: true } {
  const first = tokens.next;
  const phrase = PHRASES.find(
    ([words]) => tokens.following.text !== '.' && tokens.skipWords(...words),
  );
  if (phrase !== undefined) return { ...first, text: phrase[1], value: phrase[1], isPhrase: true };
  let { text, value } = tokens.expectName('the name of a setting');
  while (tokens.skipSymbol('.')) {
    const part = tokens.expectName('the name of a setting');
    text += `.${part.text}`;
    value += `.${part.value}`;
  }
  return { ...first, text, value: value.toLowerCase() };
}

function set(tokens: Tokens, names: Names, first: Token): Template {
  if (tokens.skipWords('constraints')) {
    tokens.warn(first, 'CONSTRAINTS is ignored: constraints are checked after each statement');
    tokens.takeRest();
    return ROUND_TRIP;
  }
  const isForSession = !tokens.skipWords('local');
  const isOwnPhrase = ['authorization', 'characteristics', '.'].includes(tokens.following.value);
  if (isForSession && !isOwnPhrase) tokens.skipWords('session');
  if (tokens.skipWords('session', 'characteristics', 'as', 'transaction')) {
    return setting(asDefaults(transactionModes(tokens), isForSession));
  }
  if (tokens.skipWords('transaction', 'snapshot')) {
    tokens.warn(first, 'TRANSACTION SNAPSHOT is ignored: the transaction takes its own snapshot');
    return skipOperand(tokens, ROUND_TRIP);
  }
  if (tokens.skipWords('transaction')) return setting(transactionModes(tokens));
  const name = settingName(tokens);
  if (tokens.skipWords('from', 'current')) return ROUND_TRIP;
  if (!tokens.skipSymbol('=') && !tokens.skipWords('to') && !name.isPhrase) {
    tokens.refuse('= or TO is expected here');
  }
  const value = tokens.skipWords('default') ? null : valueList(tokens, name.isPhrase === true);
  return setting(settingChange(tokens, names, name, value, isForSession));
}

/** Values separated by commas; a time zone may also be an interval. */
function valueList(tokens: Tokens, isPhrase: boolean): Token[] {
  if (isPhrase && tokens.isWord('interval')) return tokens.takeRest();
  const values: Token[] = [];
  do {
    const sign = tokens.isSymbol('-', '+') ? tokens.take().text : '';
    const token = tokens.takeOperand('a value');
    values.push({ ...token, value: sign + token.value });
  } while (tokens.skipSymbol(','));
  return values;
}

function asDefaults(modes: TransactionSettings | null, isForSession: boolean): SettingChange {
  const { isolation, readOnly } = modes ?? {};
  return {
    isForSession,
    ...(isolation !== undefined && { defaultIsolation: isolation }),
    ...(readOnly !== undefined && { defaultReadOnly: readOnly }),
  };
}

function reset(tokens: Tokens, names: Names): Template {
  if (tokens.skipWords('all')) return setting(RESET_ALL);
  return setting(settingChange(tokens, names, settingName(tokens), null, true));
}

function show(tokens: Tokens): Template {
  if (!tokens.skipWords('all')) settingNamed(settingName(tokens));
  return ROUND_TRIP;
}

function discard(tokens: Tokens): Template {
  if (tokens.skipWords('all')) return having({ discardsAll: true });
  if (!tokens.isWord('plans', 'sequences', 'temp', 'temporary')) {
    tokens.refuse('ALL, PLANS, SEQUENCES or TEMP is expected here');
  }
  const what = tokens.take();
  if (what.value === 'plans') tokens.warn(what, 'are not discarded: no statement is planned again');
  return ROUND_TRIP;
}

function deallocate(tokens: Tokens, _: Names, first: Token): Template {
  tokens.skipWords('prepare');
  tokens.warn(first, "only costs a round trip: the clients' protocol decides what is prepared");
  return skipOperand(tokens, ROUND_TRIP);
}

function listen(tokens: Tokens, _: Names, first: Token): Template {
  tokens.warn(first, 'only costs a round trip: notifications are not delivered to listeners');
  return skipOperand(tokens, having({ listens: true }));
}

function notify(tokens: Tokens): Template {
  tokens.takeOperand('the name of a channel');
  if (tokens.skipSymbol(',')) tokens.takeOperand('a payload');
  return having({ notifies: true });
}

function skipOperand(tokens: Tokens, template: Template): Template {
  if (!tokens.skipSymbol('*')) tokens.takeOperand('a name');
  return template;
}
