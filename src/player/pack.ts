/** Converts a loaded scenario into the self-contained data that travels with the page. */
import { withoutPasswords } from '../import/secrets.ts';
import type { PlainValue } from '../measure/result.ts';
import { lessonMarkup } from '../report/html/lesson.ts';
import { undecidedSentences } from '../report/undecided.ts';
import { undecidedByRun } from '../run/undecided.ts';
import { hasReferences } from '../scenario/checks/expression.ts';
import type { Run } from '../scenario/variants.ts';
import { type Planned, type PlanRequest, requestText } from '../sql/compile/request.ts';
import type { PackedScenario } from './protocol.ts';
import { yamlText } from './saved.ts';

export type PlanLookUp = (request: PlanRequest) => Planned | undefined;

/** Looks plans up, and keeps those that were found for the page. */
export class UsedPlans {
  private readonly found = new Map<string, Planned>();
  readonly lookUp: PlanLookUp;

  constructor(source: PlanLookUp) {
    this.lookUp = (request) => {
      const planned = source(request);
      if (planned) this.found.set(requestText(request), planned);
      return planned;
    };
  }

  get entries(): PackedScenario['plans'] {
    return [...this.found];
  }
}

/** Packs the runs of a scenario, of which the first is the base. */
export function packScenario(runs: readonly Run[], plans: PackedScenario['plans']): PackedScenario {
  const { name, title, lesson } = runs[0]!.scenario;
  const indexes = new Map<string, number>();
  const indexOf = (section: unknown) => {
    const text = JSON.stringify(section, masked);
    return indexes.getOrInsert(text, indexes.size);
  };
  const variants = runs.map((run) => ({
    name: run.variant,
    label: run.name ?? run.variant,
    title: run.title,
    keys: Object.entries(valuesOf(run))
      .filter(([, section]) => section !== undefined)
      .map(([key, section]) => [key, indexOf(section)] as const),
    unchecked: [...run.observe, ...run.scenario.slo, ...run.expect]
      .filter(hasReferences)
      .map(({ text }) => text),
    undecided: undecidedSentences(undecidedByRun(run.scenario)),
  }));
  return {
    name,
    title,
    lesson,
    lessonHtml: lessonMarkup(lesson).text,
    variants,
    sections: [...indexes.keys()].map((text): PlainValue => JSON.parse(text)),
    varied: variedPaths(runs),
    plans,
  };
}

/** Returns the values of a file that has this run as its base, and the scenario's figures. */
function valuesOf({ values, kind, scenario }: Run): Record<string, unknown> {
  const { sweep_expect: ofPoints, conclusion, ...rest } = values;
  const own = { ...rest, figures: scenario.figures };
  return kind === 'point' ? { ...own, expect: ofPoints } : own;
}

/** Masks the password of a setting such as primary_conninfo, which the model does not read. */
function masked(key: string, value: unknown): unknown {
  return typeof value === 'string' && key.endsWith('conninfo') ? withoutPasswords(value) : value;
}

/** Paths whose values name a file, or may hold a password. */
const PRIVATE_PATH = /(?:^|\.)(?:file|profile|conf)$|conninfo$/;

function variedPaths(runs: readonly Run[]): PackedScenario['varied'] {
  const values = new Map<string, Set<string>>();
  for (const [path, value] of runs.flatMap((run) => Object.entries(run.set))) {
    const text = yamlText(value);
    if (text === null || PRIVATE_PATH.test(path)) continue;
    values.set(path, (values.get(path) ?? new Set<string>()).add(text));
  }
  return [...values].map(([path, texts]) => [path, [...texts]]);
}
