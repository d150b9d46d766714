import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../src/measure/result.ts';
import { type Warning, warningFields } from '../../src/measure/warnings.ts';
import { explanation } from '../../src/report/answer/cause.ts';
import { timeSection } from '../../src/report/charts/over-time.ts';
import { renderHtml } from '../../src/report/html/page.ts';
import { renderJson } from '../../src/report/json.ts';
import type { Report } from '../../src/report/report.ts';
import { renderBrief } from '../../src/report/terminal/brief.ts';
import { colourStyle, plainStyle } from '../../src/report/terminal/style.ts';
import { renderText } from '../../src/report/terminal/text.ts';
import { type SimulateOptions, simulate } from '../../src/run/simulate.ts';
import { load } from '../scenario/support.ts';
import { compared, failover, run } from './fixtures.ts';

const reportOf = (...runs: RunResult[]): Report => ({ ...failover, runs });
const brief = (...runs: RunResult[]) => renderBrief(reportOf(...runs), plainStyle(80));
const verbose = (...runs: RunResult[]) => renderText(reportOf(...runs), plainStyle());

function simulated(more: string, options: SimulateOptions = {}, rate = 50): RunResult {
  const text = `
duration: 20s
servers: {pg1: {}, pg2: {standby_of: pg1}}
workload: {pgbench: {scale: 10}, clients: {app: {count: 2, rate: ${rate}/s}}}
${more}`;
  return simulate(load(text).runs[0]!, options) as RunResult;
}

describe('the short report', () => {
  it('has the answer, the variants and one table', async () => {
    await expect(renderBrief(failover, plainStyle(80))).toMatchFileSnapshot('golden/brief.txt');
  });

  it.each([
    ['commits.lost', 'LOST COMMITS'],
    ['split_brain.duration', 'had SPLIT BRAIN'],
    ['outage.write', 'had DOWNTIME'],
    ['outage.read', 'had DOWNTIME'],
  ])('gives no tick to a run with %s, and says whether a check expects it', (metric, word) => {
    const checked = (text: string) =>
      run({ metrics: { [metric]: 7 }, expect: [compared(`${metric} ${text}`, 7, 0, true)] });
    const expected = checked('> 0');
    expect(brief(expected)).toContain(
      `! base  passed 1 check, but ${word} (as the scenario expects)`,
    );
    expect(brief(checked('< 9'))).toContain(`! base  passed 1 check, but ${word}\n`);
    expect(brief(expected) + verbose(expected)).not.toContain('✓');
    expect(renderBrief(reportOf(expected), colourStyle())).not.toContain('\x1b[32m');
    expect(renderHtml(reportOf(expected))).toContain('class="answer harmed"');
  });

  it('gives each harmed variant its own downtime', () => {
    const down = (variant: string, seconds: number) =>
      run({ variant, metrics: { 'outage.write': seconds } });
    const answer = (longest: number) =>
      brief(down('base', 0), down('a', 10), down('b', longest)).replace(/\s+/g, ' ');
    expect(answer(40)).toMatch(/`b`, the worst of the 2 .* is 40 s.* 0 s 10 s 40 s/);
    expect(answer(11)).toMatch(/`b`, the worst of the 2 .* is 11 s.* 0 s 10 s 11 s/);
  });

  it('shows the gap that a check fails on, however short', () => {
    const slo = [compared('outage.write < 50ms', 0.08, 0.05, false)];
    const failed = run({ metrics: { 'outage.write': 0.08 }, slo, verdict: 'failed' });
    expect(brief(failed)).toMatch(/write downtime \(RTO\) +80(\.0)? ms/);
  });

  it('gives each of two variants its own loss', () => {
    const runs = [800, 160].map((lost, i) =>
      run({ variant: `v${i}`, metrics: { 'commits.lost': lost } }),
    );
    expect(brief(...runs)).toMatch(/`v0`.* 800\sacknowledged.*commits lost +800 +160/s);
  });

  it('counts the variants with errors, and names the worst', () => {
    const runs = [0, 30, 90].map((errors, i) => run({ variant: `v${i}`, metrics: { errors } }));
    expect(brief(...runs).replace(/\s+/g, ' ')).toContain(
      '`v2`, the worst of the 2 that are affected, there are 90 client errors',
    );
  });

  it('does not present a lower rate of arrivals as lower throughput', () => {
    const serving = (variant: string, tps: number, offered: number) =>
      run({
        variant,
        metrics: {
          'throughput.tps': tps,
          'clients.a.throughput.tps': tps,
          'clients.a.offered.tps': offered,
        },
      });
    const answer = (offered: number) => brief(serving('base', 200, 200), serving('b', 20, offered));
    expect(answer(20)).not.toContain('Throughput is');
    expect(answer(20)).toContain('20/s (20/s offered)');
    expect(answer(200)).toContain('Throughput is 20/s to 200/s');
  });

  it('does not take one cancelled report for downtime', () => {
    const metrics = {
      errors: 1,
      'outage.read': 8,
      'clients.a.errors': 1,
      'clients.a.outage.read': 8,
    };
    expect(brief(run({ metrics }))).not.toContain('DOWNTIME');
    expect(verbose(run({ metrics }))).not.toContain('read downtime');
    expect(brief(run({ metrics: { ...metrics, 'clients.a.errors': 90 } }))).toContain('DOWNTIME');
  });

  it("shows the base's name and title to people, and `base` in JSON", () => {
    const report = { ...reportOf(run({ title: '<i>Local\x1b NVMe' })), baseName: 'nvme' };
    expect(renderBrief(report, plainStyle())).toMatch(/nvme .*<i>Local\\u001b NVMe/);
    expect(renderHtml(report)).toMatch(/<b>nvme<\/b> &lt;i&gt;Local/);
    expect(JSON.parse(renderJson(report)).runs[0].variant).toBe('base');
  });

  it('keeps a large sweep on one screen, with the point that fails', () => {
    const points = Array.from({ length: 200 }, (_, n) =>
      run({
        variant: `a.n=${n}`,
        set: { 'a.n': n },
        verdict: n < 199 ? 'held' : 'failed',
        metrics: { 'throughput.tps': n },
        slo: [compared('throughput.tps < 199', n, 199, n < 199)],
      }),
    );
    const lines = brief(...points).split('\n');
    expect(lines.length).toBeLessThanOrEqual(45);
    expect(lines.filter(({ length }) => length > 80)).toEqual([]);
    expect(lines).toContainEqual(expect.stringMatching(/^✗ 199 +199\/s$/));
  });

  it('puts the warning that undermines the answer first, and counts the guesses', () => {
    const guesses = Array.from(
      { length: 22 },
      (_, i): Warning => ({ code: 'guessed-statistics', text: `guess ${i}` }),
    );
    const warned = run(warningFields([...guesses, { code: 'unverified', text: 'never compared' }]));
    expect(brief(warned).match(/(?<=warning: ).*/g)).toEqual(['never compared', 'guess 0']);
    expect(brief(warned)).toContain('21 warnings not shown, about guessed statistics');
    expect(verbose(warned).match(/warning: /g)).toHaveLength(23);
  });

  it('wraps a long label rather than dropping its row', () => {
    const name = 'clients.nightly-invoice-export.latency.write.p99';
    const runs = ['first', 'second', 'third'].map((variant) =>
      run({
        variant,
        digest: variant,
        metrics: { [name]: 2 },
        expect: [compared(`${name} < 5s`, 2, 5, true)],
      }),
    );
    const text = renderBrief(reportOf(...runs), plainStyle(64));
    expect(text).toMatch(/p99 write latency of the +2 s +2 s +2 s\n +`nightly-invoice-export` cl/);
    expect(text.split('\n').filter(({ length }) => length > 64)).toEqual([]);
  });

  it('gives a checked metric its own row only if it repeats no other', () => {
    const name = 'clients.app.latency.write.p99';
    const having = (value: number) =>
      run({
        metrics: { 'latency.write.p99': 1, [name]: value },
        expect: [compared(`${name} < 5s`, value, 5, true)],
      });
    expect(verbose(having(1))).not.toContain(name);
    expect(brief(having(2))).toMatch(/p99 write latency of the `app` clients +2 s/);
  });
});

describe('a simulated run', () => {
  const chartOf = (result: RunResult) => /^ {2}base {2}([▁-█ ]{60,})$/m.exec(verbose(result))![1]!;

  it('that is healthy and idle has no blank column and no busiest resource', () => {
    const healthy = simulated('', {}, 2);
    expect(brief(healthy)).not.toContain('transactions per second');
    expect(chartOf(healthy)).not.toContain(' ');
    expect(verbose(healthy)).not.toContain('busiest');
  });

  it('counts the requests that queued during an outage to the outage', () => {
    const served: { at: number; latency: number }[] = [];
    const result = simulated('faults: [{at: 8s, pause: pg1, for: 5s}]', {
      onBuilt: ({ observed }) =>
        observed.workload.acknowledged.observe((at, _, __, latency) => {
          served.push({ at: at / 1e9, latency: latency / 1e9 });
        }),
    });
    const { before, during, after } = result.periods!;
    for (const { from, until, metrics } of [before!, during!, after!]) {
      const own = served.filter(({ at }) => from <= at && at < until).map((each) => each.latency);
      const p99 = own.sort((a, b) => a - b)[Math.ceil(0.99 * own.length) - 1]!;
      expect(metrics['throughput.tps']).toBeCloseTo(own.length / (until - from), 6);
      expect(metrics['latency.write.p99']! / p99).toBeCloseTo(1, 2);
    }
    const delayed = served.filter(({ latency }) => latency > 0.05);
    expect(delayed.length).toBeGreaterThan(200);
    expect(delayed.filter(({ at }) => at < during!.from || at > during!.until)).toEqual([]);
    expect(during!.from).toBeCloseTo(8, 0);
    expect(during!.until).toBeLessThan(15);
    expect(verbose(result)).toMatch(
      /p99 write latency, normal running .* ms\n.* during the outage .*\d s\n.* after.* ms/,
    );
    expect(chartOf(result)).toMatch(/^\S{27,30} {17,20}\S+$/);
  });

  it('does not count a fault that causes no downtime as normal running', () => {
    const pause = (length: string) => simulated(`faults: [{at: 8s, pause: pg1, for: ${length}}]`);
    const runs = [pause('5s'), { ...pause('800ms'), variant: 'short' }];
    expect(verbose(...runs)).toMatch(/p99 write latency, normal running +(\d\.\d+ ms) +\1\n/);
    expect(prose(...runs)).toMatch(/`short`, write latency \(p99\) is \d{3} ms over the whole run/);
  });

  it('shows a short pause as downtime, but not an ordinary gap after a fault', () => {
    const paused = simulated('faults: [{at: 8s, pause: pg1, for: 5s}]');
    const short = { ...simulated('faults: [{at: 8s, pause: pg1, for: 600ms}]'), variant: 'short' };
    const standby = { ...simulated('faults: [{at: 8s, crash: pg2}]'), variant: 'standby' };
    expect(standby.metrics['outage.write']).toBeGreaterThan(0);
    expect(brief(paused, short, standby)).toMatch(/write downtime.* [45][.\d]* s +\d{3} ms +0 s\n/);
  });

  it('counts the catch-up to the outage until the queue is gone', () => {
    const queued: number[] = [];
    const onBuilt = ({ observed }) =>
      observed.workload.acknowledged.observe((at, _, __, latency) => {
        if (latency > 0.5e9) queued.push(at / 1e9);
      });
    const { periods } = simulated('faults: [{at: 4s, pause: pg1, for: 4s}]', { onBuilt }, 300);
    expect(queued.at(-1)).toBeGreaterThan(9);
    expect(periods!.during!.until).toBeGreaterThanOrEqual(queued.at(-1)!);
    expect(periods!.after!.metrics['latency.write.p99']).toBeLessThan(0.1);
  });

  it('that never recovers gives the age of its waiting requests as a lower bound', () => {
    const result = simulated('faults: [{at: 8s, pause: pg1}]');
    expect(result.periods!.after).toBeNull();
    expect(verbose(result)).toMatch(/p99 write latency during the outage +≥ 1[12]\.\d s/);
  });

  const variants = (text: string) =>
    load(text).runs.map((each) => simulate(each, { samplesWaits: true }) as RunResult);
  const prose = (...runs: RunResult[]) => brief(...runs).replace(/\s+/g, ' ');

  it('whose reads stop while its writes continue says so, and does not blame the writes', () => {
    const [any, named] = variants(`
duration: 20s
postgresql: {synchronous_standby_names: 'ANY 1 (pg2, pg3)'}
servers: {pg1: {}, pg2: {standby_of: pg1}, pg3: {standby_of: pg1}}
workload:
  clients:
    app: {count: 4, rate: 10/s, run: simple-update, connect: pg1}
    reader: {count: 2, rate: 10/s, run: select-only, connect: pg2}
faults: [{at: 5s, power_off: pg2}]
variants: {named: {set: {postgresql.synchronous_standby_names: pg2}}}`);
    expect(prose(any, named)).toMatch(
      /the variant `named`, write downtime is [^`]* In both variants, read downtime is at/,
    );
    expect(explanation(any, false)).toContain('pg2 loses power');
    expect(brief(any)).not.toContain('SyncRep');
    expect(any.warnings.join()).toContain('prefer-standby');
    expect(chartOf(any)).not.toContain(' ');
    expect(brief(any)).not.toMatch(/≥ [\d.]+ ms/);
  });

  it('whose clients wait for a full pool says so in its answer', () => {
    const runs = variants(`
duration: 5s
servers: {pg1: {}}
pgbouncer: {main: {server: pg1, pool_mode: transaction, default_pool_size: 4}}
workload: {clients: {app: {count: 12, rate: 40/s, connect: pgbouncer.main}}}
variants: {session: {set: {pgbouncer.main.pool_mode: session}}}`);
    expect(prose(...runs)).toMatch(
      /In the variant `session`, clients queue for a full connection pool/,
    );
  });

  const pooled = (transaction: string, more = '') =>
    variants(`
duration: 12s
servers: {pg1: {}}
pgbouncer: {main: {server: pg1, pool_mode: transaction, default_pool_size: 2}}
workload:
  transactions: {work: ${transaction}}
  clients: {app: {count: 40, rate: 50/s, connect: pgbouncer.main}}
${more}`)[0];

  it('whose pool fills during a fault names both, and shows normal running', () => {
    const fault = `faults:
  - {at: 0s, clock_jump: {target: pg1, by: 1s}}
  - {at: 5s, for: 4s, slow_disk: {target: pg1, fsync: 200ms}}`;
    const result = pooled('{builtin: simple-update}', fault);
    expect(explanation(result, false)).toMatch(
      /because the disk of pg1 .* at 5 s(, after which|\. After that,) .*pgbouncer/i,
    );
    expect(prose(result)).toMatch(/p99 write latency, normal running [\d.]+ ms/);
    expect(prose(result)).toMatch(/write latency \(p99\) is [\d.]+ s\b/i);
    expect(prose(result)).toContain('full for part of the run');
    expect(prose(pooled('{builtin: simple-update}'))).not.toContain('full');
  });

  it('whose clients hold the pool while idle is not blamed on the CPU', () => {
    const result = pooled(JSON.stringify('BEGIN;\n\\sleep 60 ms\nCOMMIT;\n'));
    expect(explanation(result, false)).toMatch(/(idle|sleep).*pgbouncer|pgbouncer.*(idle|sleep)/i);
    expect(explanation(result, false)).not.toContain('CPU');
  });

  it('with several faults states the longest downtime, and the fault before it', () => {
    const [result] = variants(`
duration: 20s
servers: {pg1: {}, pg2: {standby_of: pg1}}
workload:
  clients:
    app: {count: 4, rate: 20/s, run: simple-update, connect: pg1}
    reader: {count: 2, rate: 20/s, run: select-only, connect: pg2}
faults: [{at: 2s, for: 2s, pause: pg1}, {at: 8s, for: 8s, power_off: pg2}]`);
    expect(explanation(result, false)).toMatch(
      /^Reads of the `reader` clients .* because pg2 loses power.*\nWrites .* pg1 is paused/,
    );
  });

  it('with two primaries is explained by the missing fencing', () => {
    const result = simulated('faults: [{at: 8s, promote: pg2}]', {}, 5);
    expect(explanation(result, false)).toContain('not fenced');
  });

  it('does not count a powered-off standby in the replay lag', () => {
    const result = simulated('faults: [{at: 8s, power_off: pg2}]');
    expect(result.metrics['servers.pg2.replication.replay_lag.max']).toBeGreaterThan(11);
    expect(verbose(result)).not.toMatch(/max replay lag +[1-9][\d.]* s/);
  });

  it('has one name and one colour for each wait event on its page', () => {
    const result = simulated("postgresql: {synchronous_standby_names: '*'}");
    const { lines } = timeSection([result]).charts.find(({ isStacked }) => isStacked)!;
    const legend = /id="waits".*?<\/p>/s.exec(renderHtml(reportOf(result)))![0];
    const bars = [...legend.matchAll(/--series-(\d)\)"><\/span>([A-Z][^<]+)/g)];
    expect(bars.length).toBeGreaterThan(1);
    for (const [, style, name] of bars)
      expect(lines.find((line) => line.name === name)?.style).toBe(Number(style));
  });
});
