/**
 * Interprets an agent check reply such as `up ready 75%`, as HAProxy does.
 *
 * All keywords are supported. State that a reply does not mention is unchanged, so only `ready`
 * ends `drain` and `maint`, and only `up` ends `down`. Percentages round down: 75 % of the default
 * weight of 1 is 0, and the server gets no connections. Verified on HAProxy 2.6. Source: HAProxy
 * src/tcpcheck.c: tcpcheck_agent_expect_reply; src/server.c: server_parse_weight_change_request,
 * server_parse_maxconn_change_request; manual, "agent-check".
 */

/** The state accumulated from an agent's replies. */
export interface AgentState {
  readonly up: boolean;
  /**
   * `drain`: no new connections except through a stick table; open ones stay. `maint`: no new
   * connections and no health checks; open ones follow `on-marked-down`.
   */
  readonly mode: 'ready' | 'drain' | 'maint';
  /** Null uses the configured value. */
  readonly weight: number | null;
  readonly maxconn: number | null;
}

export const INITIAL_AGENT_STATE: AgentState = {
  up: true,
  mode: 'ready',
  weight: null,
  maxconn: null,
};

const LARGEST_WEIGHT = 256;

/** Constraints on weight changes. */
export interface WeightRule {
  readonly configured: number;
  /** True for `static-rr` and `source`, which allow only the configured weight or 0. */
  readonly isStatic: boolean;
}

/** The keywords that take no number. */
export const WORDS = ['up', 'down', 'stopped', 'fail', 'ready', 'drain', 'maint'];

/** The state after a line. */
export function afterReply(before: AgentState, line: string, rule: WeightRule): AgentState {
  return Object.assign({}, before, ...wordsOf(line).map((word) => meaning(word, rule)));
}

/** The first word of a reply that HAProxy does not recognize, if any. */
export function unknownWord(line: string): string | undefined {
  const rule = { configured: 1, isStatic: false };
  return wordsOf(line).find((word) => meaning(word, rule) === null);
}

/** The words before the description, which starts with a `#` at the beginning of a word. */
function wordsOf(line: string): string[] {
  const words = line.toLowerCase().split(/[ \t,]+/);
  const end = words.findIndex((word) => word.startsWith('#'));
  return words.slice(0, end < 0 ? words.length : end).filter(Boolean);
}

function meaning(word: string, rule: WeightRule): Partial<AgentState> | null {
  switch (word) {
    case 'up':
      return { up: true };
    case 'down':
    case 'stopped':
    case 'fail':
      return { up: false };
    case 'ready':
    case 'drain':
    case 'maint':
      return { mode: word };
  }
  const [, room] = /^maxconn:(\d+)$/.exec(word) ?? [];
  if (room !== undefined) return { maxconn: Number(room) || Number.POSITIVE_INFINITY };
  const [, share] = /^(?:weight:)?(\d+)%$/.exec(word) ?? [];
  if (share !== undefined) return weigh((rule.configured * Number(share)) / 100, rule);
  const [, weight] = /^weight:(\d+)$/.exec(word) ?? [];
  return weight === undefined ? null : weigh(Number(weight), rule);
}

function weigh(wanted: number, { configured, isStatic }: WeightRule): Partial<AgentState> {
  const weight = Math.min(LARGEST_WEIGHT, Math.floor(wanted));
  return isStatic && weight > 0 && weight !== configured ? {} : { weight };
}
