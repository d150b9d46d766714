import { describe, expect, test } from 'vitest';
import { SlotProgress } from '../../../src/replication/logical/slot-progress.ts';

describe('logical slot progress (logical.c)', () => {
  test('restart_lsn follows once a record of running transactions is confirmed', () => {
    const slot = new SlotProgress(100, 100, 5);
    slot.offerRestart(200, 150);
    slot.confirm(199);
    expect(slot).toMatchObject({ restartLsn: 100, confirmedFlushLsn: 199 });
    slot.confirm(200);
    expect(slot).toMatchObject({ restartLsn: 150, confirmedFlushLsn: 200 });
  });

  test('a pending candidate is not replaced', () => {
    const slot = new SlotProgress(100, 100, 5);
    slot.offerRestart(200, 150);
    slot.offerRestart(300, 250);
    slot.confirm(300);
    expect(slot.restartLsn).toBe(150);
    slot.offerRestart(400, 250);
    slot.confirm(400);
    expect(slot.restartLsn).toBe(250);
  });

  test('an already confirmed record takes effect at once, also for catalog_xmin', () => {
    const slot = new SlotProgress(100, 500, 5);
    slot.offerRestart(200, 200);
    slot.offerXmin(200, 9);
    expect(slot).toMatchObject({ restartLsn: 200, catalogXmin: 9 });
  });

  test('positions never move backwards', () => {
    const slot = new SlotProgress(100, 500, 5);
    slot.confirm(300);
    slot.offerRestart(200, 50);
    slot.offerXmin(200, 4);
    expect(slot).toMatchObject({ restartLsn: 100, confirmedFlushLsn: 500, catalogXmin: 5 });
  });
});
