import { describe, expect, it } from 'vitest';
import { summarize } from '../../src/measure/summary.ts';
import { chart } from '../../src/report/html/chart.ts';
import { renderHtml } from '../../src/report/html/page.ts';
import { base, failover, run, sync } from './fixtures.ts';

/** Regenerate with `vitest -u`, and check the page in a browser before committing. */
const golden = (name: string) => `golden/${name}.html`;

const drawing = (v: (number | null)[], unit: 'seconds' | 'per second' | 'fraction') =>
  chart({
    title: 'a',
    hasLegend: false,
    unit,
    lines: [
      { name: 'base', colour: 'red', points: { t: v.map((_, i) => i), v }, endSeconds: v.length },
    ],
    faults: [],
    durationSeconds: v.length,
  }).text;

/** The heights at which a line runs from left to right. */
const heightsOf = (svg: string) => {
  const [, path = ''] = /<path d="([^"]*)" stroke/.exec(svg) ?? [];
  const heights = [...path.matchAll(/[ML][\d.]+,([\d.]+)/g)].map(([, y]) => Number(y));
  return heights.filter((y, i) => y !== heights[i - 1]);
};

describe('the page', () => {
  it('has the figures, time series, outages and events', async () => {
    const page = renderHtml(failover).replace(/<style>[\s\S]*<\/style>/, '');
    await expect(page).toMatchFileSnapshot(golden('failover'));
  });

  it('is self-contained and escapes scenario text', () => {
    const scenario = {
      ...failover.scenario,
      title: '<script>alert(1)</script>',
      lesson: 'See [this](javascript:alert(2)) and [that](https://postgresql.org), <b onclick=x>',
    };
    const page = renderHtml({ ...failover, scenario, runs: [run({ variant: '"><img src=x>' })] });
    expect(page).not.toMatch(/<script|<img|<b |javascript:|<link|@import|url\(/);
    expect(page).toContain('&lt;script&gt;');
    expect(page).toContain('<a href="https://postgresql.org">that</a>');
  });

  it('explains the length of each outage phase', () => {
    const phases = [
      { name: 'detection' as const, seconds: 30 },
      { name: 'promotion' as const, seconds: 10 },
    ];
    const outage = { kind: 'failover', from: 'a', to: 'b', at: 5, storeElected: false } as const;
    const runs = [run({ outages: [{ ...outage, phases }] })];
    const causes = { base: [{ detection: { why: 'the lease', instead: [] } }] };
    const page = renderHtml({ ...failover, runs, causes });
    expect(page).toMatch(/style="flex:30 .*>detection 30 s<.*style="flex:10 /);
    expect(page).toMatch(/detection<\/td><td>30 s<\/td><td>the lease</);
  });

  it('breaks down client backend time, excluding waits for the client', () => {
    const waits = { 'waits.Client.ClientRead': 0.5, 'waits.CPU': 0.1, 'waits.IPC.SyncRep': 0.4 };
    const page = renderHtml({ ...failover, runs: [run({ metrics: waits })] });
    expect(page).toMatch(/flex:0\.8000 [^>]*>IPC\.SyncRep 80 %<.*flex:0\.2000 [^>]*>CPU 20 %</);
    expect(page).not.toContain('ClientRead');
  });

  it('shows means with their intervals over several seeds', () => {
    const runs = [1, 2, 3].flatMap((seed) =>
      [base, sync].map((one) => {
        const more = one === sync ? 100 + seed : 0;
        const metrics = { ...one.metrics, 'throughput.tps': 800 + 10 * seed + more };
        return { ...one, seed, metrics };
      }),
    );
    const page = renderHtml({ ...failover, runs, summary: summarize(runs) });
    expect(page).toContain('>820/s ± 24.8/s</td>');
    expect(page).toContain('3 seeds starting at 1');
    expect(page).toContain('The sections below show seed 1.');
    expect(page).toContain('Differences from the base, paired by seed');
    expect(page).toContain('<td>+102/s ± 2.48/s *</td>');
  });

  it('gives each sweep point a row, and omits an empty event list', () => {
    const points = Array.from({ length: 12 }, (_, i) => {
      const metrics = { 'throughput.tps': 100 * (i + 1) };
      return run({ variant: `clients=${i + 1}`, metrics });
    });
    const page = renderHtml({ ...failover, runs: points });
    expect(page).toContain('style="--share:50.0%">600/s');
    expect(page).not.toContain('<details');
  });
});

describe('a chart', () => {
  it('scales values between 0 and the top', () => {
    const [full, half, none] = heightsOf(drawing([200, 100, 0, 200], 'per second'));
    expect(none! - full!).toBeGreaterThan(100);
    expect(half! - full!).toBeCloseTo(none! - half!, 0);
  });

  it('shows utilization against full capacity', () => {
    const [low] = heightsOf(drawing([0.01, 0.01], 'fraction'));
    const [high] = heightsOf(drawing([1, 1], 'fraction'));
    expect(low! - high!).toBeGreaterThan(100);
  });

  it('labels the time axis with round values', () => {
    const labels = drawing(Array(3600).fill(1), 'seconds').matchAll(/middle">([^<]*)</g);
    const times = [...labels].map(([, label]) => label);
    expect(times).toHaveLength(13);
    expect(times.slice(0, 3)).toEqual(['0 s', '5 min', '10 min']);
  });

  it('leaves a gap where nothing was observed', () => {
    expect(drawing([1, null, 1], 'seconds')).toMatch(/d="M[^M]+M[^M]+" stroke/);
  });

  it('uses a log scale when times differ widely', () => {
    const heights = heightsOf(drawing([0.001, 0.001, 0.01, 0.1, 1], 'seconds'));
    const steps = heights.slice(1).map((y, i) => heights[i]! - y);
    expect(steps).toHaveLength(3);
    for (const step of steps) expect(step).toBeCloseTo(steps[0]!, 0);
  });
});
