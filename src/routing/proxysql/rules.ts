/**
 * ProxySQL's query rules (pgsql_query_rules). Rules are tried in order. Each one that matches sets
 * the destination, and `apply` ends the search. Patterns run on RE2, whose time is linear in the
 * text, and each distinct text is matched only once.
 */
import { RE2JS } from 're2js';

export interface QueryRule {
  /** Matched against the normalized text; null matches everything. */
  readonly matchDigest: string | null;
  /** Matched against the text as written; null matches everything. */
  readonly matchPattern: string | null;
  readonly negate: boolean;
  readonly isCaseless: boolean;
  /** Null leaves the destination as it is. */
  readonly destination: number | null;
  readonly apply: boolean;
}

/** Returns why RE2 rejects a pattern, or null if it is valid. */
export function patternProblem(pattern: string): string | null {
  try {
    RE2JS.compile(pattern);
    return null;
  } catch (error) {
    return (error as Error).message.replace('error parsing regexp: ', '');
  }
}

const TOKEN = /\/\*[\s\S]*?(?:\*\/|$)|--.*|'(?:[^']|'')*'?|"[^"]*"?|::|:?[\w$]+(?:\.\d+)?/g;

/** Returns the digest text: no comments, single spaces, and `?` for literals and variables. */
export function digestOf(sql: string): string {
  const replaced = sql.replace(TOKEN, (token) => {
    if (token.startsWith('/*') || token.startsWith('--')) return ' ';
    return token !== '::' && /^[':\d]/.test(token) ? '?' : token;
  });
  return replaced.replace(/\s+/g, ' ').trim();
}

export class QueryRules {
  private readonly rules: readonly (QueryRule & { matches(sql: string): boolean })[];
  private readonly defaultHostgroup: number;
  private readonly known = new Map<string, number>();

  constructor(rules: readonly QueryRule[], defaultHostgroup: number) {
    this.defaultHostgroup = defaultHostgroup;
    this.rules = rules.map((rule) => {
      const digest = matcher(rule.matchDigest, rule);
      const pattern = matcher(rule.matchPattern, rule);
      return { matches: (sql: string) => digest(digestOf(sql)) && pattern(sql), ...rule };
    });
  }

  hostgroupOf(sql: string): number {
    let hostgroup = this.known.get(sql);
    if (hostgroup !== undefined) return hostgroup;
    hostgroup = this.defaultHostgroup;
    for (const { matches, destination, apply } of this.rules) {
      if (!matches(sql)) continue;
      hostgroup = destination ?? hostgroup;
      if (apply) break;
    }
    this.known.set(sql, hostgroup);
    return hostgroup;
  }
}

function matcher(pattern: string | null, { isCaseless, negate }: QueryRule) {
  if (pattern === null) return () => true;
  const compiled = RE2JS.compile(pattern, isCaseless ? RE2JS.CASE_INSENSITIVE : 0);
  return (text: string) => compiled.matcher(text).find() !== negate;
}
