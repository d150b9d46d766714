import { expect, test } from 'vitest';
import { inParallel } from '../../scripts/shared/in-parallel.ts';
import { completedBy, openLoop } from '../../validation/fidelity/programs/load.ts';
import { programsOptions } from '../../validation/fidelity/programs/options.ts';
import type { Outcome, Result, Truth } from '../../validation/fidelity/programs/records.ts';
import { withCpuUtilization } from '../../validation/fidelity/programs/sample.ts';
import { programsSection } from '../../validation/fidelity/programs/section.ts';

test('a load is bounded, and its failures end a measurement', async () => {
  const { promise, reject } = Promise.withResolvers();
  let sent = 0;
  const send = () => {
    sent++;
    return promise;
  };
  const load = openLoop(5000, [[1, send]]);
  await expect.poll(() => sent).toBe(16);
  const stopped = load.stop();
  reject(new Error('refused'));
  await stopped;
  expect(() => completedBy(load)).toThrow('16 requests failed, the first with Error: refused');
});

test('no more tasks run at a time than asked for', async () => {
  const seen: number[] = [];
  let running = 0;
  const task = async () => {
    seen.push(++running);
    await Promise.resolve();
    running--;
  };
  await inParallel(2, Array(5).fill(task));
  expect([seen.length, Math.max(...seen)]).toEqual([5, 2]);
});

test("only the server's CPU utilization is replaced in a scenario", () => {
  const scenario = (cpu: string) =>
    `measured:\n  model:\n    cpu_utilization: 9%\n  cpu_utilization: ${cpu}\n`;
  expect(withCpuUtilization(scenario('50%'), 0.1234)).toBe(scenario('12.34%'));
  expect(() => withCpuUtilization('name: a\n', 0.1)).toThrow('no measured.cpu_utilization');
});

test.each([
  ['--program nothing', /^unknown program nothing; use .*sysbench/],
  ['--keep a --from b', /not both/],
  ['--steps prediction', /sample step is needed/],
  ['--from no-such-folder', /has no sample.json/],
  ['--from a --steps sample', /reuses the sample/],
  ['--jobs 0', /whole number/],
])('%s is refused', (words, message) => {
  expect(programsOptions(['--programs', ...words.split(' ')])).toMatch(message);
});

test('the section gives both verdicts, their reasons, and the errors of a blind test', () => {
  const fair: Outcome = {
    match: {
      verdict: 'fair',
      reasons: ['too much WAL'],
      totals: { buffers: { server: 200, model: 180 }, walBytes: { server: 10, model: 15 } },
      overlap: 0.9,
    },
    readsPerRequest: 1,
    failures: [],
  };
  const failed = { match: null, readsPerRequest: null, failures: ['it broke'] };
  const result = (title: string, truth: Truth | null): Result => ({
    version: '1',
    commit: 'abc',
    sample: {
      ...{ title, truth, description: '', origin: '1 from npm', postgres: '17', logFormat: '' },
      ...{ databaseBytes: 2 ** 20, requestsPerSecond: 50, cpuUtilization: 0.1 },
    },
    outcomes: { 'with-log': fair, 'without-log': failed },
  });
  const truth = { smallSharedBuffers: '8MB', readsPerRequest: 4 };
  const section = programsSection([result('Shop', null), result('Wiki', truth)]);
  expect(section).toContain('| Shop | with | fair |  |  |  | -10% |  | +50% | 90% |');
  expect(section).toContain('0 good, 1 fair and 0 poor with a log, and 0 good, 0 fair and 1 poor');
  expect(section).toContain('(fair): too much WAL\n- Without the log (no verdict): it broke');
  expect(section).toContain('| 4 | 1 (-75%) | no answer |');
});
