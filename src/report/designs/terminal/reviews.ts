/** The parts of a review of topologies as they are written in the terminal. */

import { codedWarnings } from '../../../measure/warnings.ts';
import type { BuiltTopology, WrittenComparison } from '../../../studies/review/result.ts';
import { assumptionLines, assumptionRows } from '../../assumptions.ts';
import { studyWarningLines } from '../../terminal/study-warnings.ts';
import type { Style } from '../../terminal/style.ts';
import { limitSentences } from '../advice/first-limit.ts';
import { writtenHeadline } from '../changes/headline.ts';
import { briefSpecificationBlock, specificationBlock } from '../purchase/layout.ts';
import { specifiedIn } from '../purchase/wording.ts';
import { describeQuestion } from '../written/question.ts';
import { causeLines, recoveryRows } from '../written/recovery.ts';
import { groupRows, listBuilt, serverRows, sideBySideRows } from '../written/tables.ts';
import { checkLines, conditionText, matchSentences, noteSentences } from '../written/wording.ts';
import { type Block, indented, paragraphs, titled, withMisses } from './blocks.ts';
import { fitted } from './text-table.ts';

/** Returns the whole answer. `isFull` adds every assumption and warning. */
export function writtenBlocks(
  comparison: WrittenComparison,
  style: Style,
  isFull: boolean,
): Block[] {
  const built = listBuilt(comparison.designs);
  return [
    [
      ...paragraphs(writtenHeadline(comparison), style),
      ...paragraphs(matchSentences(comparison), style).map(style.doubtful),
    ],
    paragraphs(comparison.derivations ?? [], style),
    built.length > 1 ? fitted(sideBySideRows(built), style) : [],
    ...detailBlocks(built, style, isFull),
    assumptionLines(assumptionRows(comparison.assumed), style, isFull),
    studyWarningLines(codedWarnings(comparison), style, isFull),
  ];
}

/** Returns the servers, the clients and the recovery of each topology. */
export function detailBlocks(
  built: readonly BuiltTopology[],
  style: Style,
  isFull: boolean,
): Block[] {
  return [
    ...built.flatMap((each) => topologyBlocks(each, style, isFull)),
    paragraphs([conditionText(built)], style, 0).map(style.faint),
  ];
}

function topologyBlocks(topology: BuiltTopology, style: Style, isFull: boolean): Block[] {
  const { name, figures } = topology;
  const own = specifiedIn(topology);
  const limit = limitSentences(figures.firstLimit).join(' ');
  const recovery = recoveryRows(topology).map((row) => (isFull ? row : row.slice(0, -1)));
  return [
    titled(name, indented(describeQuestion(figures), style), style),
    [...fitted(serverRows(figures), style), ...indented(limit, style)],
    withMisses(fitted(groupRows(figures), style), style),
    figures.review.length > 0 ? withMisses(fitted(recovery, style), style) : [],
    [
      ...causeLines(topology).flatMap((text) => indented(text, style, 2)),
      ...checkLines(topology).flatMap((text) => withMisses(indented(text, style, 2), style)),
      ...indented(noteSentences(topology).join(' '), style),
    ],
    isFull ? specificationBlock(own, style) : briefSpecificationBlock(own, style, false),
  ];
}
