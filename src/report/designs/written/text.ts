/** Renders a review of topologies as they are written for the terminal. */

import { quotedName } from '../../../measure/names.ts';
import { codedWarnings } from '../../../measure/warnings.ts';
import type { BuiltTopology, WrittenComparison } from '../../../studies/review/result.ts';
import { assumptionLines, assumptionRows } from '../../assumptions.ts';
import { billLines, sourceLines } from '../../bill.ts';
import { withEscapedControls } from '../../control-characters.ts';
import { blocksText } from '../../terminal/blocks.ts';
import { studyWarningLines } from '../../terminal/study-warnings.ts';
import type { Style } from '../../terminal/style.ts';
import { type Block, indented, paragraphs, titled } from '../terminal/blocks.ts';
import { fitted } from '../terminal/text-table.ts';
import { describeQuestion } from './question.ts';
import { causeLines, recoveryRows } from './recovery.ts';
import { groupRows, listBuilt, serverRows, sideBySideRows } from './tables.ts';
import {
  answerSentences,
  checkLines,
  conditionSentences,
  matchSentences,
  noteSentences,
} from './wording.ts';

/** `bill` adds each topology's bill, and `verbose` every assumption and warning. */
export function renderWritten(
  given: WrittenComparison,
  style: Style,
  { verbose = false, bill = false }: { verbose?: boolean; bill?: boolean } = {},
): string {
  const comparison = withEscapedControls(given);
  const built = listBuilt(comparison);
  const bills = built.map(({ name, figures }) =>
    billLines(quotedName(name), figures.bill, figures.monthly, style),
  );
  const figures = built.map((each) => each.figures);
  return blocksText([
    [
      ...paragraphs(answerSentences(comparison), style),
      ...paragraphs(matchSentences(comparison), style).map(style.doubtful),
    ],
    built.length > 1 ? fitted(sideBySideRows(built), style) : [],
    ...built.flatMap((each) => topologyBlocks(each, style, verbose)),
    paragraphs([conditionSentences(comparison).join(' ')], style, 0).map(style.faint),
    ...(bill ? [...bills, sourceLines(figures, style)] : []),
    assumptionLines(assumptionRows(comparison.assumed), style, verbose),
    studyWarningLines(codedWarnings(comparison), style, verbose),
  ]);
}

function topologyBlocks(topology: BuiltTopology, style: Style, isFull: boolean): Block[] {
  const { name, figures } = topology;
  const marked = (line: string) => (line.includes('✗') ? style.bad(line) : line);
  const recovery = recoveryRows(topology).map((row) => (isFull ? row : row.slice(0, -1)));
  return [
    titled(name, indented(describeQuestion(figures), style), style),
    fitted(serverRows(figures), style),
    fitted(groupRows(figures), style).map(marked),
    figures.review.length > 0 ? fitted(recovery, style).map(marked) : [],
    [
      ...causeLines(topology).flatMap((text) => indented(text, style, 2)),
      ...checkLines(topology).flatMap((text) => indented(text, style, 2).map(marked)),
      ...indented(noteSentences(topology).join(' '), style),
    ],
  ];
}
