/** Lists the requirements that a command leaves undecided. */
import { quotedName } from '../measure/names.ts';
import { type UndecidedRequirement, undecidedByRun } from '../run/undecided.ts';
import type { Report } from './report.ts';

export interface ReportedRequirement extends UndecidedRequirement {
  /** The variants, or the compared scenarios, that have this requirement. */
  readonly variants: readonly string[];
}

/** Returns each requirement that the report's runs do not judge, once. */
export function undecidedOf({ runs, configurations }: Report): ReportedRequirement[] {
  const byText = new Map<string, ReportedRequirement & { variants: string[] }>();
  for (const variant of new Set(runs.map((run) => run.variant))) {
    const scenario = configurations?.get(variant)?.scenario;
    for (const each of scenario ? undecidedByRun(scenario) : []) {
      byText.getOrInsert(each.text, { ...each, variants: [] }).variants.push(variant);
    }
  }
  return [...byText.values()];
}

/** Returns the sentences on a report's undecided requirements. */
export function undecidedNotes(report: Report): string[] {
  const count = new Set(report.runs.map((run) => run.variant)).size;
  const named = undecidedOf(report).map(({ text, reason, variants }) => {
    const isNamed = report.comparesScenarios && variants.length < count;
    return { text: isNamed ? `${text} (in ${variants.map(quotedName).join(', ')})` : text, reason };
  });
  return undecidedSentences(named);
}

/** Returns one sentence for all requirements that have the same reason. */
export function undecidedSentences(requirements: readonly UndecidedRequirement[]): string[] {
  return [...new Set(requirements.map(({ reason }) => reason))].map((reason) => {
    const texts = requirements.filter((each) => each.reason === reason).map(({ text }) => text);
    const why = texts.length === 1 ? reason : reason.replace(/^it /, 'each ');
    return `Undecided: ${texts.join(', ')}, because ${why}.`;
  });
}
