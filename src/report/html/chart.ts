/**
 * An SVG time-series chart with one line per variant. Tooltips are the titles of invisible strips,
 * so the chart needs no script.
 */
import { type ScaleContinuousNumeric, scaleLinear, scaleLog, scaleUtc } from 'd3-scale';
import { curveStepAfter, line } from 'd3-shape';
import type { RunEvent } from '../../measure/result.ts';
import type { SeriesPoints } from '../../measure/series.ts';
import { scale } from '../plot.ts';
import { formatSeconds, formatValue, type Unit } from '../units.ts';
import { html, type Markup } from './markup.ts';
import { dot } from './shown.ts';

export interface ChartLine {
  readonly name: string;
  readonly colour: string;
  readonly points: SeriesPoints;
  /** The end of this line's run, which may be shorter than the others. */
  readonly endSeconds: number;
}

export interface Chart {
  readonly title: string;
  /** Whether the chart has its own legend. */
  readonly hasLegend: boolean;
  readonly unit: Unit;
  readonly lines: readonly ChartLine[];
  /** Fault markers are numbered in this order. */
  readonly faults: readonly RunEvent[];
  readonly durationSeconds: number;
}

const [WIDTH, HEIGHT] = [960, 200];
const [LEFT, RIGHT, TOP, BOTTOM] = [76, 24, 22, 24];
/** Durations use a log scale when the maximum exceeds this multiple of the median. */
const FAR_APART = 20;
/** Minimum distance between fault labels, in pixels. */
const APART = 24;

type Scale = ScaleContinuousNumeric<number, number>;

export function chart(options: Chart): Markup {
  const { title, hasLegend, unit, lines, faults, durationSeconds } = options;
  const x = scaleLinear([0, durationSeconds], [LEFT, WIDTH - RIGHT]);
  const { y, ticks, note } = axisOf(
    lines.map(({ points }) => points),
    unit,
  );
  const instants = scaleUtc([0, durationSeconds * 1000], [0, 1])
    .ticks(9)
    .map((date) => Number(date) / 1000);
  const drawn = lines.map(({ colour, points, endSeconds }) => {
    const path = pathOf(points, endSeconds, x, y);
    return html`<path d="${path}" stroke="${colour}"/>`;
  });
  return html`<figure><figcaption>${title}${note}${hasLegend ? legend(lines) : null}</figcaption>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}">
<g class="grid">${ticks.map((tick) => heightMark(y(tick), formatValue(tick, unit)))}
${instants.map((tick) => timeMark(x(tick), formatSeconds(tick)))}</g>
<g class="faults">${faultMarks(faults, x)}</g>
<g class="lines">${drawn}</g>
<g class="values">${strips(lines, unit, durationSeconds, x)}</g>
</svg></figure>
`;
}

export function legend(lines: readonly Pick<ChartLine, 'name' | 'colour'>[]): Markup {
  const names = lines.map(({ name, colour }) => html`${dot(colour)}${name}`);
  return html`<span class="legend">${names}</span>`;
}

/** Chooses the y axis: logarithmic for widely spread durations, otherwise linear from 0. */
function axisOf(all: readonly SeriesPoints[], unit: Unit) {
  const range = [HEIGHT - BOTTOM, TOP];
  const values = all.flatMap(({ v }) => v.filter((value) => value !== null && value > 0));
  const sorted = (values as number[]).sort((a, b) => a - b);
  const [least = 0, most = 0] = [sorted[0], sorted.at(-1)];
  if (unit === 'seconds' && most > FAR_APART * sorted[sorted.length >> 1]!) {
    const y = scaleLog([least, most], range).nice().clamp(true);
    const [low = 0, high = 0] = y.domain().map((end) => Math.round(Math.log10(end)));
    const ticks = Array.from({ length: high - low + 1 }, (_, i) => Number(`1e${low + i}`));
    return { y, ticks, note: ' (log scale)' };
  }
  const { top, peak } = unit === 'fraction' ? { top: 1, peak: 1 } : scale(all);
  const size = unit.startsWith('bytes') ? 1024 ** Math.floor(Math.log2(top || 1) / 10) : 1;
  const axis = scaleLinear([0, top / size || 1], range).nice(4);
  const end = axis.domain()[1]! * size;
  const note = peak > end ? ` (peaks of up to ${formatValue(peak, unit)} are clipped)` : '';
  const ticks = axis.ticks(4).map((tick) => tick * size);
  return { y: scaleLinear([0, end], range).clamp(true), ticks, note };
}

/** Builds a step line with gaps where there are no samples. */
function pathOf({ t, v }: SeriesPoints, end: number, x: Scale, y: Scale): string {
  const instants = [...t, end];
  const values = [...v, v.at(-1) ?? null];
  const path = line<number | null>()
    .x((_, i) => rounded(x(instants[i]!)))
    .y((value) => rounded(y(value!)))
    .defined((value) => value !== null)
    .curve(curveStepAfter);
  return path(values) ?? '';
}

function valueAt({ points, endSeconds }: ChartLine, instant: number): number | null {
  if (instant >= endSeconds) return null;
  return points.v[points.t.findLastIndex((from) => from <= instant)] ?? null;
}

function strips(lines: readonly ChartLine[], unit: Unit, end: number, x: Scale): Markup[] {
  const { t } = lines.reduce((a, b) => (b.endSeconds > a.endSeconds ? b : a)).points;
  return t.map((instant, i) => {
    const [from, to] = [rounded(x(instant)), rounded(x(t[i + 1] ?? end))];
    const values = lines.map(
      (each) => `${each.name}: ${formatValue(valueAt(each, instant), unit)}`,
    );
    const title = [`at ${formatSeconds(instant)}`, ...values].join('\n');
    return html`<rect x="${from}" y="${TOP}" width="${rounded(to - from)}"
 height="${HEIGHT - TOP - BOTTOM}"><title>${title}</title></rect>`;
  });
}

function heightMark(y: number, text: string): Markup {
  return html`<path d="M${LEFT} ${rounded(y)}H${WIDTH - RIGHT}"/>
<text x="${LEFT - 8}" y="${rounded(y)}" dy="0.32em" text-anchor="end">${text}</text>`;
}

function timeMark(x: number, text: string): Markup {
  return html`<text x="${rounded(x)}" y="${HEIGHT - 6}" text-anchor="middle">${text}</text>`;
}

/** Renders fault markers, merging those whose labels would overlap. */
function faultMarks(faults: readonly RunEvent[], x: Scale): Markup[] {
  const marks: { at: number; first: number; texts: string[] }[] = [];
  faults.forEach(({ t, text }, i) => {
    const at = rounded(x(t));
    const last = marks.at(-1);
    if (last && at < last.at + APART) last.texts.push(text);
    else marks.push({ at, first: i + 1, texts: [text] });
  });
  return marks.map(({ at, first, texts }) => {
    const numbers = texts.length === 1 ? first : `${first}-${first + texts.length - 1}`;
    return html`<g><title>${texts.join('\n')}</title>
<path d="M${at} ${TOP - 4}V${HEIGHT - BOTTOM}"/>
<text x="${at}" y="${TOP - 8}" text-anchor="middle">${numbers}</text></g>`;
  });
}

/** Rounds to a tenth of a pixel. */
function rounded(pixels: number): number {
  return Math.round(pixels * 10) / 10;
}
