/** Canvas drawing that uPlot leaves to its caller: steps with gaps, symbols, marks and limits. */
import uPlot from 'uplot';
import type { Chart, Line, Mark } from '../charts/spec.ts';
import { colourOf, MARKS, symbolOf } from './styles.ts';

const FONT_SIZE = 11;
/** The height of a lane of marks above the plot, in CSS pixels. */
export const LANE = 8;

/** Returns the current value of a CSS variable, which follows the colour scheme. */
export function colour(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name) || 'gray';
}

/** Traces a line. A step lasts until the next value, even if that is a gap. */
export function pathsOf(plot: uPlot, { x: axis }: Chart, line: Line): uPlot.Series.Paths {
  const [stroke, fill] = [new Path2D(), new Path2D()];
  const px = (x: number) => plot.valToPos(x, 'x', true);
  const bottom = plot.bbox.top + plot.bbox.height;
  line.y.forEach((value, i) => {
    if (value === null || line.isScatter) return;
    const [x, y] = [px(line.x[i]!), plot.valToPos(value, 'y', true)];
    if ((line.y[i - 1] ?? null) === null) stroke.moveTo(x, y);
    else stroke.lineTo(x, y);
    if (axis.kind !== 'time') return;
    const until = px(line.x[i + 1] ?? line.end ?? axis.end);
    stroke.lineTo(until, y);
    fill.rect(Math.round(x), y, Math.round(until) - Math.round(x), bottom - y);
  });
  // The margin keeps the full width of a line that runs along the top or bottom edge.
  const clip = new Path2D();
  clip.rect(plot.bbox.left, 0, plot.bbox.width, plot.ctx.canvas.height);
  return { stroke, fill, clip, flags: 0 };
}

/** Runs `draw` in CSS pixels, with the origin at the top left corner of the plot. */
function inPlot(plot: uPlot, draw: (width: number, height: number) => void): void {
  const { ctx, bbox } = plot;
  const ratio = uPlot.pxRatio;
  ctx.save();
  ctx.setTransform(ratio, 0, 0, ratio, bbox.left, bbox.top);
  ctx.setLineDash([]);
  ctx.lineWidth = 1;
  draw(bbox.width / ratio, bbox.height / ratio);
  ctx.restore();
}

export function paintPoints(plot: uPlot, line: Line, alpha: number): void {
  const { ctx } = plot;
  const [ink, paper] = [colour(colourOf(line)), colour('--paper')];
  inPlot(plot, (width) => {
    ctx.globalAlpha = alpha;
    ctx.strokeStyle = ink;
    ctx.lineWidth = 1.5;
    line.y.forEach((value, i) => {
      const x = plot.valToPos(line.x[i]!, 'x');
      if (value === null || x < 0 || x > width) return;
      const y = plot.valToPos(value, 'y');
      const { look, interval } = line.points?.[i] ?? {};
      if (interval) {
        const [low, high] = interval.map((end) => plot.valToPos(end, 'y'));
        ctx.stroke(new Path2D(`M${x - 3} ${low}h6m-3 0V${high}m-3 0h6`));
      }
      const symbol = new Path2D();
      symbol.addPath(new Path2D(symbolOf(line)), { e: x, f: y });
      ctx.fillStyle = look === 'hollow' ? paper : ink;
      ctx.fill(symbol);
      ctx.stroke(symbol);
      if (look === 'ringed') ctx.stroke(new Path2D(`M${x - 9} ${y}a9 9 0 1 0 18 0a9 9 0 1 0-18 0`));
    });
  });
}

/** Returns the factor by which the page's `--chart-font-size` enlarges the text of plots. */
export function textScale(): number {
  const size = getComputedStyle(document.documentElement).getPropertyValue('--chart-font-size');
  return Number(size) / FONT_SIZE || 1;
}

export function font(): string {
  return `${Math.round(FONT_SIZE * textScale())}px system-ui, sans-serif`;
}

export function paintLimits(plot: uPlot, limits: NonNullable<Chart['limits']>): void {
  const { ctx } = plot;
  inPlot(plot, (width, height) => {
    ctx.strokeStyle = ctx.fillStyle = colour('--bad');
    ctx.setLineDash([5, 3]);
    Object.assign(ctx, { font: font(), textAlign: 'left', textBaseline: 'bottom' });
    for (const { y: value, text } of limits) {
      const y = plot.valToPos(value, 'y');
      ctx.stroke(new Path2D(`M0 ${y}H${width}`));
      ctx.fillText(text, 4, Math.min(y - 2, height - 11));
    }
  });
}

/** Returns the kinds of marks that need a lane, from the plot upwards. */
export function lanesOf(marks: readonly Mark[]): Mark['kind'][] {
  const kinds = Object.keys(MARKS) as Mark['kind'][];
  return kinds.filter((kind) => marks.some((mark) => mark.kind === kind));
}

/** Draws each kind of mark in its lane. Faults also get a rule, and outages a shaded band. */
export function paintMarks(plot: uPlot, marks: readonly Mark[], lanes: Mark['kind'][]): void {
  const { ctx } = plot;
  inPlot(plot, (width, height) => {
    for (const [lane, kind] of lanes.entries()) {
      const y = -LANE * (lane + 0.5) - 1;
      const [signs, bands, rules] = [new Path2D(), new Path2D(), new Path2D()];
      for (const { t, until = t } of marks.filter((mark) => mark.kind === kind)) {
        const [start, stop] = [plot.valToPos(t, 'x'), plot.valToPos(until, 'x')];
        if (stop < 0 || start > width) continue;
        const [x, end] = [Math.max(0, start), Math.min(width, stop)];
        const isInstant = kind === 'fault' || kind === 'conflict';
        const thickness = kind === 'failover' ? 5 : 2;
        signs.rect(x, y - thickness / 2, Math.max(isInstant ? 0 : 3, end - x), thickness);
        if (kind === 'failover') bands.rect(x, 0, end - x, height);
        if (start < 0) continue;
        if (kind === 'checkpoint') signs.rect(x, y - 3, 1.5, 6);
        if (kind === 'conflict') signs.addPath(new Path2D(`M${x} ${y - 4}l4 4l-4 4l-4-4z`));
        if (kind === 'fault') signs.addPath(new Path2D(`M${x - 4.5} ${y - 3}h9l-4.5 7z`));
        if (kind === 'fault') rules.addPath(new Path2D(`M${x} 0V${height}`));
      }
      ctx.strokeStyle = ctx.fillStyle = colour(MARKS[kind].colour);
      ctx.globalAlpha = 0.08;
      ctx.fill(bands);
      ctx.globalAlpha = 1;
      ctx.fill(signs);
      ctx.setLineDash([3, 3]);
      ctx.stroke(rules);
    }
  });
}
