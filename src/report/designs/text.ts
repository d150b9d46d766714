/** Renders a comparison of designs for the terminal. */
import { counted } from '../../kernel/format.ts';
import type { DesignComparison } from '../../studies/designs/result.ts';
import { withEscapedControls } from '../control-characters.ts';
import { type Style, table, wrap } from '../terminal/style.ts';
import { answerText, comparisonRows, questionText, reasonLines, TABLE_NOTE } from './wording.ts';

const MOST_WARNINGS = 4;

export function renderComparison(given: DesignComparison, style: Style): string {
  const comparison = withEscapedControls(given);
  const { assumptions, warnings } = comparison;
  const lines = (texts: readonly string[], paint: (text: string) => string) =>
    texts.flatMap((text) => wrap(text, style.width, 2)).map(paint);
  const rows = comparisonRows(comparison);
  const more = warnings.length - MOST_WARNINGS;
  const warned = [
    ...warnings.slice(0, MOST_WARNINGS).map((text) => `warning: ${text}`),
    ...(more > 0 ? [`--json and --html have ${counted(more, 'more warning')}`] : []),
  ];
  const blocks = [
    wrap(answerText(comparison), style.width).map(style.strong),
    rows.length > 1 ? [`  ${questionText(comparison)}`, ...table(rows, style)] : [],
    lines(reasonLines(comparison), style.bad),
    rows.length > 1
      ? wrap([TABLE_NOTE, ...assumptions].join(' '), style.width).map(style.faint)
      : [],
    lines(warned, style.doubtful),
  ];
  const shown = blocks.filter(({ length }) => length > 0);
  return `${shown.map((block) => block.join('\n')).join('\n\n')}\n`;
}
