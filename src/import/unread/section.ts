/** Turns the unread facts of an import into the scenario's `unread` section. */
import type { Unread } from '../../scenario/unread.ts';
import { type DraftMap, scenarioName } from '../draft.ts';
import { printable } from '../secrets.ts';

const SHARE_DIGITS = 3;

/** Gives each distinct fact a key that `--set` can name. */
export function unreadSection(all: readonly Unread[]): DraftMap {
  const entries = new Map<string, DraftMap>();
  const distinct = new Map<string, Unread>();
  for (const each of all) {
    const before = distinct.get(each.what)?.share ?? 0;
    distinct.set(each.what, each.share ? { ...each, share: before + each.share } : each);
  }
  for (const entry of distinct.values()) {
    const { name, what, fix, affects, improves, when, above, share, workload } = entry;
    const stem = scenarioName(name);
    let key = stem;
    for (let number = 2; entries.has(key); number++) key = `${stem}_${number}`;
    entries.set(key, {
      what: printable(what),
      fix: printable(fix),
      affects: [...affects],
      ...(improves && { improves: [...improves] }),
      ...(when && { when }),
      ...(above ? { above } : {}),
      ...(share !== undefined && { share: Math.min(1, Number(share.toPrecision(SHARE_DIGITS))) }),
      ...(workload && { workload }),
    });
  }
  return Object.fromEntries(entries);
}
