/** The markup of the chart sections, which `browser/main.ts` brings to life. */
import type { CapacityReport } from '../../sizing/capacity/result.ts';
import type { Sizing } from '../../sizing/size/result.ts';
import type { Markup } from '../html/markup.ts';
import type { Report } from '../report.ts';

export function reportCharts(_: Report): Markup | null {
  return null;
}
export function capacityCharts(_: CapacityReport): Markup | null {
  return null;
}
export function sizingCharts(_: Sizing): Markup | null {
  return null;
}
