/** The servers and slots that a scripted run lists as unfinished when it ends. */
import { describe, expect, test } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { Measures } from '../../src/measure/measures.ts';
import { Stage } from './stage.ts';

/** Plays 30 s of three servers with one fault, and returns the entries of one kind. */
function unfinished(kind: string, { victim = 0, ...fault }, steps: (stage: Stage) => void) {
  const stage = new Stage({ servers: 3, victims: [[victim]] });
  const lasting = { lasts: null, canEnd: true, isMomentary: false, mayCauseFailover: false };
  const schedule = [
    { text: 'a crash', trigger: null, completeAt: (at) => at, ...lasting, ...fault },
  ];
  const measures = new Measures({ ...stage.observed, schedule });
  steps(stage);
  stage.at(30);
  return measures.finish().unfinished.filter((entry) => entry.kind === kind);
}

describe('a standby that is down', () => {
  test.each([
    ['cannot resume while its fault is in effect', {}, false, true],
    ['may resume once its fault has ended', { lasts: 5 * SECOND }, true, undefined],
    ['may resume after a momentary fault', { isMomentary: true }, false, undefined],
  ])('%s', (_, fault, hasEnded, isStopped) => {
    const entries = unfinished('replica', { victim: 1, ...fault }, (stage) => {
      stage.at(10).faults.began.emit(0);
      stage.server(1).stateSince = 10 * SECOND;
      stage.crash(1, 0);
      if (hasEnded) stage.at(15).faults.ended.emit(0);
    });
    expect(entries).toMatchObject([{ subject: 'pg2', since: 10 }]);
    expect(entries[0].isStopped).toBe(isStopped);
  });
});

describe('a server that has yet to return from its fault', () => {
  /** The server `victim` loses power while `primary` is the primary. The next one replaces it. */
  const awaited = (victim: number, primary: number, lasts: number | null) =>
    unfinished('failover', { victim, lasts }, (stage) => {
      if (primary > 0) {
        stage.at(5).state(0, 'hot standby');
        stage.ha.leaderKey.emit(primary);
        stage.promote(primary);
      }
      stage.at(10).faults.began.emit(0);
      stage.crash(victim, 0, true);
      if (victim !== primary) return;
      stage.at(20).ha.leaderKey.emit(victim + 1);
      stage.promote(victim + 1);
    }).map(({ text }) => text);

  test.each([
    ['pg1', 'from the start', 0],
    ['pg2', 'since a promotion', 1],
  ])('is listed if it was the primary: %s, %s', (name, _, victim) => {
    expect(awaited(victim, victim, 60 * SECOND)).toEqual([
      `the former primary ${name} had not yet returned`,
    ]);
  });

  test('is not listed if it never was a primary, or if the fault never ends', () => {
    expect(awaited(2, 0, 60 * SECOND)).toEqual([]);
    expect(awaited(0, 0, null)).toEqual([]);
  });
});

describe('a slot that has retained WAL since the start', () => {
  const READING = ' (reading frees no WAL until the consumer confirms it)';

  test.each([
    ['logical', {}, 'did not advance', READING],
    ['logical', null, 'had no consumer', ''],
    ['physical', {}, 'did not advance', ''],
    ['physical', null, 'had no consumer', ''],
  ])('%s, with the owner %j: it %s', (kind, owner, state, note) => {
    const entries = unfinished('wal', { victim: 1 }, (stage) => {
      stage.addSlot({ name: 'feed', kind, owner, restartLsn: 1000 });
      stage.at(1).faults.began.emit(0);
      stage.flush(0, 1000 + 2 ** 20);
    });
    expect(entries.map(({ text }) => text)).toEqual([
      `the slot feed on pg1 ${state}, and retained 1 MB of WAL${note}`,
    ]);
  });
});
