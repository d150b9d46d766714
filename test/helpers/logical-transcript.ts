/**
 * Logical replication transcripts: timed actions on a publisher and its subscriber, followed by the
 * results from a real pair of servers (`test/transcripts/logical/record.ts`).
 */

/** An action, timed in seconds after the start. */
export interface Step {
  readonly at: number;
  readonly what:
    | 'say'
    | 'skip'
    | 'enable'
    | 'drop slot'
    | 'create slot'
    | 'stop'
    | 'start'
    | 'create subscription';
  readonly server: 'pub' | 'sub';
  /** The session on the server. The unnamed session is an ordinary client. */
  readonly session: string;
  readonly sql: string;
}

export interface Transcript {
  readonly about: string;
  readonly steps: readonly Step[];
  /** The keys of pgbench_accounts whose arrival is logged. */
  readonly watched: readonly number[];
  /** If absent, the subscription exists from the start. */
  readonly createdAt: number | null;
  readonly disableOnError: boolean;
  /** The results: times in seconds, and Postgres's messages. */
  readonly log: readonly (readonly [at: number, text: string])[];
}

export function readTranscript(text: string): Transcript {
  const [head = '', log = ''] = text.split('\n----');
  const [about = '', ...lines] = head.split('\n').filter((line) => line !== '');
  const steps = lines.flatMap(stepOf).sort((a, b) => a.at - b.at);
  return {
    about,
    steps,
    watched: lines.flatMap((line) => /^watch (\d+)/.exec(line)?.slice(1).map(Number) ?? []),
    createdAt: steps.find(({ what }) => what === 'create subscription')?.at ?? null,
    disableOnError: lines.includes('disable_on_error'),
    log: log
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => [Number.parseFloat(line), line.slice(line.indexOf(' ') + 1)]),
  };
}

function stepOf(line: string): Step[] {
  const [, seconds, rest = ''] = /^([\d.]+) (.*)$/.exec(line) ?? [];
  if (seconds === undefined) return [];
  const at = Number(seconds);
  const [, server, session = '', sql] = /^(pub|sub) ?(\w*): (.*)$/.exec(rest) ?? [];
  const nobody = { server: 'pub', session: '', sql: '' } as const;
  if (sql === undefined) return [{ ...nobody, at, what: rest as Step['what'] }];
  return [{ at, what: 'say', server: server as 'pub' | 'sub', session, sql }];
}
