/** Formatting shared by the summary and the detailed report. */
import type { Target } from './row.ts';

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return `${[line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n')}\n`;
}

export function percent(share: number | null): string {
  if (share === null) return '';
  return `${(share * 100).toFixed(share < 0.0995 ? 1 : 0)}%`;
}

/** The error of `predicted` as a percentage of `real`, always with its sign. */
export function signedError(predicted: number, real: number): string {
  return `${predicted < real ? '-' : '+'}${percent(Math.abs(predicted / real - 1))}`;
}

/** The limits of a target: for the median error, then for each point. */
export function limitsOf({ median, worst, isCount, least }: Target): string {
  if (worst === 0 && least !== undefined) return `${least} s`;
  const each = isCount ? ['95% interval'] : worst === null ? [] : [percent(worst)];
  return [...(median === null ? [] : [`${percent(median)} median`]), ...each].join(', ');
}
