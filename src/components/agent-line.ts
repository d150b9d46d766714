import { unknownWord, WORDS } from '../routing/agent-reply.ts';
import { IDLE_SHARE } from '../routing/haproxy-agent.ts';
import type { Path } from '../scenario/problem.ts';
import type { Context } from '../scenario/resolve/context.ts';
import { nearest } from '../scenario/suggest.ts';

/** Validates an agent reply. `idle%` stands for the host's idle CPU percentage. */
export function checkAgentLine(context: Context, path: Path, line: string): void {
  const wrong = unknownWord(line.replaceAll(IDLE_SHARE, '1%'));
  if (wrong === undefined && line.trim() !== '') return;
  const why = `${wrong ?? 'nothing'} is not a valid HAProxy agent reply`;
  context.findings.problem(path, why, { nearest: nearest(wrong ?? '', [...WORDS, IDLE_SHARE]) });
}
