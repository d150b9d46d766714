/** Draws the steps of one sampled commit, with their times since the client began. */
import { h, type VNode } from 'preact';
import { formatFixedSeconds, formatSeconds } from '../../../kernel/format.ts';
import { SECOND, toSeconds } from '../../../kernel/time.ts';
import type { CommitStep, Frame } from '../../frame-model.ts';

/** A finished sample that is older than this has had no commit to replace it. */
const STALE_AFTER = 2 * SECOND;

export function commitSteps(frame: Frame | null): VNode {
  const attributes = { class: 'commit', 'aria-label': 'One commit' };
  if (!frame?.commit) return h('ol', attributes) as VNode;
  const { session, server, began, steps } = frame.commit;
  const names: Record<CommitStep['kind'], string> = {
    record: `${server} writes it`,
    flush: 'WAL flush',
    storage: 'storage quorum',
    standby: 'standby flush',
    replay: 'replay',
    acknowledgement: 'acknowledged',
  };
  const item = (name: string, detail: string, state = '') =>
    h('li', { class: state }, h('span', null, name), h('span', null, detail));
  const items = steps.map(({ kind, state, at }) => {
    const elapsed = formatSeconds(toSeconds((at ?? frame.at) - began));
    const details = {
      done: `✓ ${elapsed}`,
      waiting: `waits ${elapsed}`,
      behind: 'not yet',
      ahead: '…',
      failed: '✗ no',
    };
    return item(names[kind], details[state], state);
  });
  const title = `A commit of client ${session}. Times count from the start of its transaction.`;
  const isStale = steps.every(({ at }) => at !== null && frame.at - at > STALE_AFTER);
  const start = item(
    isStale ? 'last commit' : 'one commit',
    `at ${formatFixedSeconds(toSeconds(began), 2)}`,
  );
  return h('ol', { title, 'data-stale': isStale, ...attributes }, start, items) as VNode;
}
