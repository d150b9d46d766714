/** The points and axes of a plot of latency against load. */
import { scaleLinear, scaleLog } from 'd3-scale';
import type { Probe, VariantCapacity } from '../../studies/capacity/result.ts';

/** A probe that is further beyond the capacity than this would squeeze the curve. */
const BEYOND = 1.25;

/**
 * Returns the probes to plot, in ascending order of load: the windows at the limiting peak, or from
 * the capacity on the confirmation runs if they lowered it.
 */
export function curveOf({ probes, capacity, next, loop, peakAt }: VariantCapacity): Probe[] {
  const top = loop === 'open' && capacity ? BEYOND * capacity.factor : Infinity;
  const isWindow = (probe: Probe) => !probe.isFullRun && !probe.isSteady;
  const windows = probes.filter((each) => isWindow(each) && each.peakAt === peakAt);
  const shown =
    capacity && next && !isWindow(next)
      ? [...windows.filter(({ factor }) => factor < capacity.factor), capacity, next]
      : windows;
  return shown.filter(
    ({ factor, latency }) => latency.p99 && (factor <= Math.max(1, top) || factor === next?.factor),
  );
}

/** Returns a linear scale for load and a logarithmic one for p99 latency, both onto 0 to 1. */
export function axesOf(probes: readonly Probe[]) {
  const latencies = probes.map(({ latency }) => latency.p99!);
  return {
    x: scaleLinear([0, Math.max(...probes.map(({ load }) => load))], [0, 1]).nice(4),
    y: scaleLog([0.9 * Math.min(...latencies), 1.1 * Math.max(...latencies)], [0, 1]),
  };
}
