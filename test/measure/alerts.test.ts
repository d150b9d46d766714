import { describe, expect, it } from 'vitest';
import { MINUTE, SECOND } from '../../src/kernel/index.ts';
import { Alerts } from '../../src/measure/alerts.ts';
import { MetricSheet } from '../../src/measure/family.ts';

/** Evaluates `lag > 5` every 15 s, starting at 15 s, on the given lag values. */
function evaluated(values: readonly (number | null)[], holdsFor = MINUTE) {
  const every = 15 * SECOND;
  const rule = {
    name: 'behind',
    gauges: ['lag'],
    holds: (shows: (gauge: string) => number | null | undefined) => (shows('lag') ?? 0) > 5,
    for: holdsFor,
    every,
  };
  const alerts = new Alerts([rule], 0);
  for (const value of values) alerts.evaluate(alerts.dueAt, () => value);
  const sheet = new MetricSheet(1);
  alerts.report(sheet, values.length * every);
  return {
    events: alerts.events.map(({ t, text }) => `${t} ${text}`),
    metrics: [...sheet.values.values()],
  };
}

describe('alerts (Prometheus: alerting rules)', () => {
  it('fires at the first evaluation after holding for the `for` duration', () => {
    const { events, metrics } = evaluated([1, 6, 7, 8, 9, 6, 6, 1]);
    expect(events).toEqual(['90 behind fires', '120 behind is resolved']);
    expect(metrics).toEqual([1, 30, 90]);
  });

  it('resets when the condition is false once, or has no value', () => {
    expect(evaluated([6, 6, 6, 6, 1, 6, 6, 6, 6]).events).toEqual([]);
    expect(evaluated([6, 6, 6, 6, null, 6, 6, 6, 6]).metrics).toEqual([0, 0, null]);
  });

  it('fires at once without a `for` duration', () => {
    expect(evaluated([6, 1, 6], 0).metrics).toEqual([2, 15, 15]);
  });
});
