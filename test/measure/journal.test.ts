import { expect, test } from 'vitest';
import { Trace } from '../../src/kernel/index.ts';
import { BATCH, Journal } from '../../src/measure/journal.ts';

test.each([[['server', 'lsn']], [['server', 'write', 'flush', 'replay']]])(
  'a journal of %j delivers each event once and in order, when full or read',
  (fields) => {
    const clock = { now: 0 };
    const topic = new Trace(clock).topic<number[]>('event', fields);
    const direct: number[][] = [[], [], [], []];
    const read: number[][] = [[], [], [], []];
    topic.observe((at, server, ...rest) => {
      direct[server]!.push(at, ...rest.slice(0, fields.length - 1));
    });
    const journal = new Journal(topic, 4).observe((server, { numbers, first, end, stride }) => {
      for (let i = first; i < end; i += stride) {
        read[server]!.push(...numbers.subarray(i, i + fields.length));
      }
    });
    for (let i = 0; i < 5 * BATCH; i++) {
      clock.now = 1e12 + i;
      topic.emit([3, 0, 3, 2][i % 4]!, 8 * clock.now, i, -i - 1);
    }
    expect(read[0]!.length).toBeGreaterThan(0);
    expect(read[0]!.length).toBeLessThan(direct[0]!.length);
    journal.read();
    journal.read();
    expect(read).toEqual(direct);
  },
);
