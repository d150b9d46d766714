/** The report's time charts, small and with a cursor at the current time. */
import { h } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { drawChart } from '../../report/browser/chart.ts';
import { timeSection } from '../../report/charts/over-time.ts';
import type { Chart } from '../../report/charts/spec.ts';
import type { Playback } from './playback.ts';
import { noResults, resultsOf } from './results.ts';
import { select } from './widgets.ts';

const HEIGHT = 175;
const CLEAR_RATIO = 1.5;

interface ChartsProps {
  readonly playback: Playback;
  /** The series of the chart to show until the user selects one. */
  readonly first: string | undefined;
}

export function Charts({ playback, first }: ChartsProps) {
  const results = resultsOf(playback);
  const [title, setTitle] = useState('');
  const charts = useMemo(() => {
    if (!results) return [];
    const named = results.map((result, i) => ({ ...result, variant: 'AB'[i]! }));
    const section = timeSection(results.length > 1 ? named : results);
    return section.charts.map((chart) => ({ ...chart, marks: section.marks }));
  }, [results?.[0], results?.[1]]);
  const chart =
    charts.find((each) => each.title === title) ??
    charts.find((each) => first !== undefined && each.series === first) ??
    // A single run has one chart for all statistics of its latency.
    charts.find((each) => first?.startsWith(`${each.series}.`)) ??
    charts.find(sidesDiffer) ??
    charts[0];
  if (!results) return noResults(playback);
  if (!chart) return h('p', { class: 'why' }, 'This run has no time series.');
  const titles = charts.map((each) => [each.title, each.title] as const);
  return h(
    'div',
    { class: 'plots' },
    select('Chart', chart.title, titles, setTitle),
    h(ChartView, { playback, chart }),
  );
}

/** Whether the chart shows a clear difference between the sides, and so is the one to open with. */
function sidesDiffer({ lines }: Chart): boolean {
  const totalOf = (side: string) =>
    lines.find(({ name }) => name === side)?.y.reduce<number>((sum, y) => sum + (y ?? 0), 0);
  const [a, b] = [totalOf('A'), totalOf('B')];
  return a !== undefined && b !== undefined && Math.max(a, b) > CLEAR_RATIO * Math.min(a, b);
}

function ChartView({ playback, chart }: { readonly playback: Playback; readonly chart: Chart }) {
  const container = useRef<HTMLDivElement>(null);
  const drawn = useRef<ReturnType<typeof drawChart> | null>(null);
  useLayoutEffect(() => {
    const onPick = (time: number) => playback.seek(time);
    const handle = drawChart(container.current!, chart, { height: HEIGHT, onPick });
    drawn.current = handle;
    return () => handle.destroy();
  }, [chart]);
  useLayoutEffect(() => drawn.current!.setCursor(playback.time), [chart, playback.time]);
  return h('div', { ref: container });
}
