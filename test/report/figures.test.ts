import { describe, expect, it } from 'vitest';
import { DERIVED, figuresOf, KEY_FIGURES, narrowFigures } from '../../src/report/figures.ts';
import { knownMetric } from '../../src/run/index.ts';
import { compared, run } from './fixtures.ts';

const scope = { servers: [], transactions: [], clients: [], pools: [], members: [], alerts: [] };

describe('figures', () => {
  const derived: string[] = Object.values(DERIVED);
  const measured = KEY_FIGURES.filter(({ metric }) => !derived.includes(metric));

  it.each(measured)('$metric is a metric of the language', (figure) => {
    expect(knownMetric(figure.metric, scope)).toEqual({ known: true });
  });

  it('are omitted if no run has a value', () => {
    const metrics = { 'throughput.tps': 0, errors: 0, 'outage.write': null };
    const shown = figuresOf([run({ metrics }), run({ metrics })]);
    expect(shown.map(({ metric }) => metric)).toEqual(['throughput.tps']);
  });

  it('show client errors in every table', () => {
    const wide = figuresOf([run({ metrics: { errors: 9731 } })]);
    for (const figures of [wide, narrowFigures(wide)]) expect(figures[0]!.metric).toBe('errors');
  });

  it('include the metrics that the scenario checks', () => {
    const asked = run({
      metrics: { 'servers.pg1.wal.bytes': 5, 'waits.IPC.SyncRep': 0.5, 'throughput.tps': 1 },
      observe: [compared('waits.IPC.SyncRep > 0.5', 0.5, 0.5, false)],
      expect: [compared('servers.pg1.wal.bytes / throughput.tps < 9', 5, 9, true)],
    });
    expect(figuresOf([asked, asked]).map(({ metric }) => metric)).toEqual([
      'throughput.tps',
      'servers.pg1.wal.bytes',
      'waits.IPC.SyncRep',
    ]);
  });
});
