/**
 * `synchronous_standby_names` (runtime-config-replication; syncrep_gram.y): `FIRST n (a, b)`,
 * `ANY n (a, b)`, `n (a, b)` and a bare list, both of which mean FIRST; `*` matches every name.
 */
export interface StandbyNames {
  readonly method: 'first' | 'any';
  readonly count: number;
  /** In order of priority; names are compared without regard to case. */
  readonly names: readonly string[];
}

/** A null value means the setting is empty. `offset` is the error's position in characters. */
export type ParsedStandbyNames =
  | { readonly ok: true; readonly value: StandbyNames | null }
  | { readonly ok: false; readonly why: string; readonly offset: number };

/** As a name, `first` and `any` have to be quoted. */
interface Token {
  readonly kind: string;
  readonly text: string;
  readonly offset: number;
}

const TOKEN = /"((?:[^"]|"")*)"|([A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*)|(\d+)|(\S)/g;

/** Parses the setting, rejecting the values that Postgres rejects. */
export function parseStandbyNames(text: string): ParsedStandbyNames {
  const tokens = [...text.matchAll(TOKEN)].map(tokenOf);
  if (tokens.length === 0) return { ok: true, value: null };
  let at = 0;
  const take = (...kinds: string[]) =>
    kinds.includes(tokens[at]?.kind ?? '') ? tokens[at++]! : null;
  const method = take('first', 'any');
  const hasCount = method !== null || (tokens[0]!.kind === 'number' && tokens[1]?.kind === '(');
  const count = hasCount ? take('number') : null;
  if (count && Number(count.text) === 0) {
    return refused('number of synchronous standbys (0) must be greater than zero', count.offset);
  }
  const names: string[] = [];
  if (!hasCount || (count && take('('))) {
    do {
      const name = take('name', 'number', '*');
      if (!name) return syntaxError(tokens[at], text);
      names.push(name.text);
    } while (take(','));
    if ((!hasCount || take(')')) && at === tokens.length) {
      const kind = method?.kind === 'any' ? 'any' : 'first';
      return { ok: true, value: { method: kind, count: Number(count?.text ?? 1), names } };
    }
  }
  return syntaxError(tokens[at], text);
}

/** A standby's 1-based position in the list; 0 if it is not a candidate. */
export function priorityOf(names: StandbyNames, applicationName: string): number {
  const wanted = applicationName.toLowerCase();
  return 1 + names.names.findIndex((name) => name === '*' || name.toLowerCase() === wanted);
}

function tokenOf(match: RegExpMatchArray): Token {
  const [whole, quoted, word, number] = match;
  const text = quoted?.replaceAll('""', '"') ?? whole;
  const keyword = /^(?:first|any)$/i.test(word ?? '') ? whole.toLowerCase() : 'name';
  const kind = number ? 'number' : word ? keyword : quoted === undefined ? whole : 'name';
  return { kind, text, offset: match.index! };
}

function syntaxError(token: Token | undefined, text: string): ParsedStandbyNames {
  const where = token ? `at or near "${token.text}"` : 'at end of input';
  const right = 'expected FIRST n (names), ANY n (names) or a list of names';
  return refused(`syntax error ${where}: ${right}`, token?.offset ?? text.length);
}

function refused(why: string, offset: number): ParsedStandbyNames {
  return { ok: false, why, offset };
}
