import type { Chart } from '../charts/spec.ts';

export function drawChart(_: HTMLElement, __: Chart, ___: { height?: number; onPick?(t: number): void } = {}) {
  return { setCursor(_: number | null) {}, destroy() {} };
}
