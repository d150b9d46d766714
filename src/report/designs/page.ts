/** Renders a comparison of designs, or of topologies as they are written, for a reviewer. */

import type { Scenario } from '../../scenario/model.ts';
import { periodText } from '../../studies/designs/growth.ts';
import type { DesignComparison } from '../../studies/designs/result.ts';
import {
  type BuiltDesign,
  contendersOf,
  isBuilt,
  leadersOf,
} from '../../studies/designs/winners.ts';
import type { Availability } from '../../studies/failover/availability.ts';
import type { BuiltTopology, WrittenComparison } from '../../studies/review/result.ts';
import { standingOf } from '../../studies/review/standing.ts';
import { isSetAside } from '../../studies/verdicts/judge.ts';
import { assumptionRows, assumptionSection, otherWarnings } from '../assumptions.ts';
import { chanceText } from '../drill/wording.ts';
import { withCodeSpans } from '../html/code-spans.ts';
import { type Document, renderDocument, warningSection } from '../html/document.ts';
import { html, type Markup } from '../html/markup.ts';
import { scrolling, tabs } from '../html/tables-and-tabs.ts';
import { prose, withoutFlags } from '../html/without-flags.ts';
import { matchNotes } from '../match.ts';
import { TOPOLOGY_CSS } from '../topology/style.ts';
import { topologySvg } from '../topology/svg.ts';
import { ladderSection } from './advice/ladder.ts';
import { answerText, cautionLines, rejectionLines } from './answer.ts';
import { availabilityRange, hardwareText, markOf } from './cells.ts';
import { designHeadline, writtenHeadline } from './changes/headline.ts';
import { CHARTS_CSS, comparisonCharts } from './charts.ts';
import { withShownOptions } from './choice.ts';
import { diagramOf, withConnections } from './diagram.ts';
import { explainedOf } from './featured.ts';
import { findingLines } from './findings.ts';
import { OVERVIEW_CSS, overviewMarkup } from './overview.ts';
import { PAGE_CSS } from './page-style.ts';
import { specificationSection } from './purchase/layout.ts';
import { isUnpriced, listOwnDesigns } from './purchase/wording.ts';
import { assumedRows, questionText } from './question.ts';
import { requirementSection } from './requirements.ts';
import { findReviewed, RESPONSE_FLAG, requiredLossRows } from './review.ts';
import { scalingLines } from './scaling.ts';
import { savedDesignText } from './scenario-text.ts';
import {
  aligned,
  billMarkup,
  choiceSection,
  detailSection,
  optionsMarkup,
  reviewSection,
  scalingSection,
  withRoles,
  yearSection,
} from './sections.ts';
import { inTermsOf } from './sites.ts';
import { comparisonRows } from './table.ts';
import { WEIGHT_FLAGS } from './weights.ts';
import { legendText, noteParagraphs, reasonLines, workloadNote } from './wording.ts';
import { besideOf, type Comparison, fileVerdict, withFileNotes } from './written/beside.ts';
import { sideBySideSection, writtenSection } from './written/sections.ts';
import { listBuilt, sideBySideRows } from './written/tables.ts';
import { conditionText, matchSentences } from './written/wording.ts';

/** A page has room for this many designs beside a file's own topology. */
const MOST_BESIDE = 4;

export interface PageOptions {
  readonly version: string;
  readonly command?: string;
  /** When the review was written; the page shows the day in UTC. Without it, it has no date. */
  readonly date?: Date | undefined;
}

type Scenarios = ReadonlyMap<string, Scenario>;

/** The parts of the document that depend on the kind of comparison. */
type Contents = Pick<
  Document,
  'facts' | 'answer' | 'caveat' | 'standing' | 'sections' | 'warnings'
>;

/** `scenarios` has the resolved scenario of each topology, by name, for its diagram. */
export function renderComparisonHtml(
  comparison: Comparison | WrittenComparison,
  scenarios: Scenarios,
  { version, command, date }: PageOptions,
): string {
  return renderDocument({
    title: 'Postgres design review',
    date: date?.toISOString().slice(0, 10),
    ...('isAsWritten' in comparison
      ? writtenContents(comparison, scenarios)
      : designContents(withFileNotes(comparison), scenarios)),
    command,
    version,
    style: TOPOLOGY_CSS + CHARTS_CSS + OVERVIEW_CSS + PAGE_CSS,
  });
}

function writtenContents(comparison: WrittenComparison, scenarios: Scenarios): Contents {
  const built = listBuilt(comparison.designs);
  const warnings = otherWarnings(comparison);
  return {
    facts: 'Each topology was simulated as it is written.',
    answer: inLines(writtenHeadline(comparison).map(withCodeSpans)),
    caveat: matchSentences(comparison).join(' '),
    standing: standingOf(comparison),
    sections: [
      ['Overview', sideBySideSection(sideBySideRows(built), conditionText(built))],
      ['Topologies', html`${built.map((each) => writtenSection(each, scenarios.get(each.name)))}`],
      ['Assumptions', assumptionSection(assumptionRows(comparison.assumed))],
      ['Warnings', warningSection(warnings)],
    ],
    warnings: warnings.length,
  };
}

function inLines(lines: readonly Markup[]): Markup {
  return html`${lines.map((line, i) => (i > 0 ? html`<br>${line}` : line))}`;
}

function designContents(comparison: Comparison, scenarios: Scenarios): Contents {
  const { designs } = comparison;
  const beside = besideOf(comparison, MOST_BESIDE);
  const file = beside?.file;
  const warnings = otherWarnings(comparison).map(withoutFlags).filter(Boolean);
  const best = findReviewed(comparison);
  const scenario = best && scenarios.get(best.name);
  const own = listOwnDesigns(comparison);
  // The purchase for another design than the reviewed one belongs with the alternatives.
  const bought = best ? own.find(({ name }) => name === best.name) : own[0];
  const caveats = [
    ...matchNotes([{ ...comparison, variant: 'base' }]),
    ...cautionLines(comparison),
    ...rejectionLines(comparison),
  ];
  const isOpen =
    comparison.isEstimate ||
    contendersOf(designs).length > 0 ||
    designs.some(({ status }) => status === 'undecided');
  const hasPassed = designs.some(
    ({ status, checks }) => status === 'meets' && !checks.some(isSetAside),
  );
  return {
    facts: questionText(comparison),
    answer: inLines(
      [fileVerdict(comparison), answerText(comparison), ...designHeadline(comparison, beside)]
        .filter(Boolean)
        .map(prose),
    ),
    caveat: withoutFlags(caveats.join(' ')),
    standing: hasPassed ? 'held' : isOpen ? 'inconclusive' : 'failed',
    sections: [
      ['Overview', beside && sideBySideSection(beside.rows, beside.legend)],
      ['Requirements', requirementSection(comparison)],
      ['Protection', ladderSection(comparison)],
      ['Purchase', specificationSection(bought)],
      ['Failures', reviewSection(best, comparison, RESPONSE_FLAG)],
      [
        'Topology',
        best ? html`<h2>Topology</h2>${topologyMarkup(best, comparison, scenario)}` : null,
      ],
      ['Bill', best && !isUnpriced(best) ? html`<h2>Monthly bill</h2>${billMarkup(best)}` : null],
      ['Growth', growthSection(comparison)],
      ['Alternatives', alternativeSection(comparison)],
      ['Purchase', bought ? null : specificationSection(own[0])],
      ['File', file ? fileSection(file, scenarios) : null],
      ['Assumptions', assumedSection(comparison)],
      ['Warnings', warningSection(warnings)],
      ['Appendix', best ? appendixSection(comparison, scenarios) : null],
    ],
    warnings: warnings.length,
  };
}

function fileSection(file: BuiltTopology, scenarios: Scenarios): Markup {
  return html`${writtenSection(file, scenarios.get(file.name))}
<p class="why">${withCodeSpans(conditionText([file]))}</p>`;
}

/** Shows the leading designs, or the nearest if all are rejected. A folded table has them all. */
function alternativeSection(comparison: DesignComparison): Markup {
  const tableOf = (designs: DesignComparison['designs']) =>
    html`${withRoles(comparisonRows({ designs }), comparison)}
<p class="why">${legendText({ designs })}</p>
<ul>${reasonLines({ designs }).map((line) => html`<li>${prose(line)}</li>`)}</ul>`;
  const [all, leading] = [comparison.designs, explainedOf(comparison)];
  const accepted = leading.filter(isBuilt).filter((each) => markOf(each) !== '✗');
  const first = accepted.length > 0 ? accepted : leading;
  const ofLoss = requiredLossRows(first.filter(isBuilt), comparison.requiredSurvival);
  return html`<h2>Alternatives</h2>${tableOf(first)}${ofLoss && aligned(ofLoss)}
${first.length < all.length ? fold(`Show all ${all.length} designs`, tableOf(all)) : null}
${overviewMarkup(comparison)}
${findingLines(comparison).map((line) => html`<p>${prose(line)}</p>`)}`;
}

/** The hard limits that the growth reaches stand beside the answer, among its cautions. */
function growthSection(comparison: DesignComparison): Markup | null {
  const { application } = comparison;
  const sizedFor = application?.grownDays
    ? `the load and the data after ${periodText(application.grownDays)} of growth`
    : 'today’s load and data, since no growth was stated';
  const reach = scalingLines(comparison).map((line) => html`<li>${prose(line)}</li>`);
  if (!application && reach.length === 0) return null;

  return html`<h2>Growth</h2><p>${application && `The hardware is sized for ${sizedFor}.`}
${reach.length > 0 ? 'If the load grows further and the data keeps its size:' : null}</p>
<ul>${reach}</ul>`;
}

function assumedSection(comparison: DesignComparison): Markup | null {
  const items = assumedRows(comparison).map(({ text }) => html`<li>${withCodeSpans(text)}</li>`);
  if (items.length === 0) return null;
  return html`<h2>Assumptions</h2><ul>${items}</ul>
<p class="why">${withCodeSpans(workloadNote(comparison))}</p>`;
}

/** Only this part of the page tells the author how to ask another question. */
function flagSection(comparison: DesignComparison): Markup {
  const weight =
    comparison.weights.length > 0 ? `The weight of a request is assumed. ${WEIGHT_FLAGS}` : null;
  return html`${assumptionSection(assumedRows(comparison))}
<p>${weight} If a person’s response time differs, ${withCodeSpans(RESPONSE_FLAG)}.</p>`;
}

function appendixSection(comparison: DesignComparison, scenarios: Scenarios): Markup {
  const built = comparison.designs.filter(isBuilt);
  const parts = [...new Set([...leadersOf(comparison), ...built])].map((each) => ({
    label: each.name,
    body: designMarkup(each, comparison, scenarios.get(each.name)),
  }));
  const notes = noteParagraphs(comparison).map(
    (text) => html`<p class="why">${withCodeSpans(text)}</p>`,
  );
  const folds = [
    fold('Smaller and larger machines', choiceSection(comparison)),
    fold('Cost as the load grows', scalingSection(comparison)),
    fold('Costs of all designs', comparisonCharts(comparison)),
    fold('Availability', yearSection(comparison)),
    fold('Details and method', html`${detailSection(comparison)}${notes}`),
    fold('Changing the assumptions on the command line', flagSection(comparison)),
    fold('Each design’s topology, bill and failures', tabs('design', parts)),
  ];
  return html`<h2>Appendix</h2>${folds}`;
}

function fold(summary: string, body: Markup | null): Markup | null {
  return body && html`<details><summary>${summary}</summary>${body}</details>\n`;
}

function yearText(availability: Availability): string {
  const { mainCause, lossChance } = availability;
  const cause = mainCause ? ` The most downtime comes when ${mainCause.title}.` : '';
  return (
    `Expect an availability of ${availabilityRange(availability)}, and a ` +
    `${chanceText(lossChance.typical)} chance of losing some data in a year, ` +
    `through a failure or a mistake.${cause}`
  );
}

function topologyMarkup(
  { name, summary, figures }: BuiltDesign,
  { application }: DesignComparison,
  scenario: Scenario | undefined,
): Markup {
  const { disk, busiest, availability } = figures;
  const volume = disk === null ? '' : `, with ${disk}`;
  const year = availability && inTermsOf(figures, yearText(availability));
  const zoneNoun = inTermsOf(figures, 'zone');
  const diagram =
    scenario && withConnections(diagramOf(scenario, figures), scenario, application?.connections);
  return html`<p><b>${name}</b>: ${summary}. It has ${hardwareText(figures)}${volume}.
The busiest resource is ${busiest ?? 'none'}. ${year}</p>
${diagram ? scrolling(topologySvg({ ...diagram, zoneNoun })) : null}`;
}

function designMarkup(
  design: BuiltDesign,
  comparison: DesignComparison,
  scenario: Scenario | undefined,
): Markup {
  const { sla } = design.figures;
  const saved = design.scenario && scrolling(html`<pre>${savedDesignText(design)}</pre>`);
  return html`${topologyMarkup(design, comparison, scenario)}
${design.cautions.map((text) => html`<p>${withCodeSpans(text)}</p>`)}
${sla && html`<p>The source of the SLA is ${sla.source}.</p>`}
${optionsMarkup(withShownOptions(design, comparison))}
${isUnpriced(design) ? null : billMarkup(design)}
${reviewSection(design, comparison, RESPONSE_FLAG)}${fold('Scenario', saved)}`;
}
