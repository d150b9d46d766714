/** A group of charts with common variant toggles, zoom and cursor. */
import type { Chart, Mark, Section } from '../charts/spec.ts';
import { type DrawnChart, drawChart, WHOLE_VIEW } from './chart.ts';
import { lanesOf } from './paint.ts';
import type { View } from './plot.ts';
import { markLine, shapeOf } from './readout.ts';
import { element, MARKS, markSign, swatch } from './styles.ts';

const MOST_LISTED_FAULTS = 12;

export function drawSection(into: HTMLElement, { variants, marks, charts }: Section): void {
  let view = WHOLE_VIEW;
  const drawn: DrawnChart[] = [];
  const reset = element('button', 'chart-reset', 'Reset zoom');
  const change = (changes: Partial<View>) => {
    view = { ...view, ...changes };
    reset.ariaDisabled = String(view.zoom === null);
    for (const chart of drawn) chart.setView(view);
  };
  reset.addEventListener('click', () => change({ zoom: null }));
  const shape = charts[0]!.x.kind === 'time' ? 'line' : shapeOf(charts[0]!);
  const toggles = variants.map(({ name, style }) => {
    const box = Object.assign(element('input', ''), { type: 'checkbox', checked: true });
    const label = element('label', '', box, swatch({ style }, shape), name);
    const highlight = (highlighted: string | null) => {
      if (highlighted !== view.highlighted) change({ highlighted });
    };
    box.addEventListener('change', () => {
      const hidden = new Set(view.hidden);
      if (!hidden.delete(name)) hidden.add(name);
      change({ hidden, highlighted: null });
    });
    const enter = () => highlight(box.checked ? name : null);
    label.addEventListener('mouseenter', enter);
    label.addEventListener('mouseleave', () => highlight(null));
    box.addEventListener('focus', () => box.matches(':focus-visible') && enter());
    box.addEventListener('blur', () => highlight(null));
    return label;
  });
  const group = element('div', 'chart-toggles', ...toggles);
  Object.assign(group, { role: 'group', ariaLabel: 'Lines to show' });
  reset.hidden = charts[0]!.x.kind === 'category';
  const grid = element('div', 'chart-grid');
  into.append(help(charts[0]!, marks), element('div', 'chart-bar', group, reset), grid);
  for (const [i, chart] of charts.entries()) {
    const own = marks.filter(({ variants }) => isAbout(chart, variants));
    const made = drawChart(
      grid,
      { ...chart, marks: own },
      {
        onZoom: (zoom) => change({ zoom }),
        onRead: (x) => {
          for (const each of drawn) each.setCursor(x);
        },
      },
    );
    made.figure.classList.toggle('chart-small', isPaired(charts, i));
    drawn.push(made);
  }
  const faults = marks.filter(({ kind }) => kind === 'fault');
  into.append(...faults.slice(0, MOST_LISTED_FAULTS).map(markLine));
  change({});
}

function isAbout({ variant }: Chart, variants: Mark['variants']): boolean {
  return variant === undefined || variants === undefined || variants.includes(variant);
}

/** A small chart takes half the width, unless it would be alone in its row. */
function isPaired(charts: readonly Chart[], index: number): boolean {
  const before = index - 1 - charts.findLastIndex(({ isSmall }, i) => i < index && !isSmall);
  return Boolean(charts[index]!.isSmall && (before % 2 === 1 || charts[index + 1]?.isSmall));
}

function help({ x }: Chart, marks: readonly Mark[]): HTMLElement {
  const hints = [
    'Point at a chart, or focus it and press ← →, to read values.',
    ...(x.kind === 'category' ? [] : ['Drag, or press + − 0, to zoom.']),
    ...(marks.length > 0 ? ['M goes to the next mark.'] : []),
  ];
  const kinds = lanesOf(marks).map((kind) => element('span', '', markSign(kind), MARKS[kind].name));
  const hint = element('span', 'chart-hint', hints.join(' '));
  return element('p', 'chart-note chart-legend', hint, ...kinds);
}
