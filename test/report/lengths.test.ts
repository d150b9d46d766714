import { describe, expect, it } from 'vitest';
import { renderHtml } from '../../src/report/html/page.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { renderText } from '../../src/report/terminal/text.ts';
import { base, failover, run } from './fixtures.ts';

describe('a variant with a third of the duration of its base', () => {
  const points = (seconds: number) => ({
    t: Array.from({ length: 12 }, (_, i) => (i * seconds) / 12),
    v: Array.from({ length: 12 }, (_, i) => 100 + i),
  });
  const lasting = (variant: string, simulatedSeconds: number) =>
    run({
      variant,
      series: { 'throughput.tps': points(simulatedSeconds) },
      cost: { ...base.cost, simulatedSeconds },
    });
  const short = { ...lasting('short', 20), set: { duration: '20s', warmup: '1s' } };
  const report = { ...failover, runs: [short, lasting('long', 60)] };

  it('fills a third of the terminal plot, whose heading gives both durations', () => {
    const text = renderText(report, plainStyle(100));
    const widths = [...text.matchAll(/^ {2}(?:short|long) +([▁-█]+)$/gm)].map(([, bars]) => bars!);
    expect(widths.map(({ length }) => length)).toEqual([24, 72]);
    expect(text).toContain('20 s to 60 s simulated each, warm-up excluded');
  });

  it('has both durations on the page', () => {
    expect(renderHtml(report)).toContain('20 s to 60 s simulated, warm-up excluded');
  });
});
