/** `pgherd compare --as-written`: reviews files, their variants and named designs side by side. */

import { quotedName } from '../../measure/names.ts';
import { withEscapedControls } from '../../report/control-characters.ts';
import { renderWrittenHtml } from '../../report/designs/written/page.ts';
import { renderWritten } from '../../report/designs/written/text.ts';
import type { Style } from '../../report/terminal/style.ts';
import { listed } from '../../scenario/problem.ts';
import { type Inputs, wishesOf } from '../../studies/designs/inputs/inputs.ts';
import { scenarioRegion, scenarioSettings } from '../../studies/designs/inputs/scenario-inputs.ts';
import { reviewDesigns } from '../../studies/designs/written/designs.ts';
import { reviewFile } from '../../studies/designs/written/file.ts';
import { compareReviews, type Reviewed } from '../../studies/review/as-written.ts';
import { standingOf } from '../../studies/review/standing.ts';
import type { SimulationRequest } from '../../studies/simulator.ts';
import type { LoadedScenario } from '../../workers/model.ts';
import type { DesignsOptions } from '../commands/compare-options.ts';
import { chooseRun, prepare } from '../commands/run.ts';
import { EXIT, type ExitStatus, refuse } from '../exit.ts';
import type { Io } from '../io.ts';
import { withAvailability } from '../options/availability.ts';
import { publishSearch, type Search, withSearch } from '../search.ts';
import { commandOf, readDesignInputs } from './designs.ts';
import { readReviewDate } from './review-date.ts';

/** One run of a file. `variant` is absent for its base. */
interface Subject {
  readonly file: string;
  readonly variant?: string;
  readonly name: string;
}

export async function asWrittenCommand(
  files: readonly string[],
  given: DesignsOptions,
  io: Io,
): Promise<ExitStatus> {
  const options = withAvailability(given);
  const inputs = readDesignInputs(options, io);
  if (typeof inputs === 'number') return inputs;
  const date = options.html ? readReviewDate(io.env.SOURCE_DATE_EPOCH) : undefined;
  if (typeof date === 'string') return refuse([`pgherd: ${date}`], io);
  const { variant: variants = [], ...shared } = options;
  const common = { ...shared, set: [...scenarioSettings(inputs), ...(options.set ?? [])] };
  const subjects = await listSubjects(files, variants, common, io);
  if ('messages' in subjects) return refuse(subjects.messages, io);

  const all: Reviewed[] = [];
  const steps = [
    ...subjects.map((subject) => ({ subject, review: reviewSubject })),
    ...subjects
      .slice(0, options.designs ? 1 : 0)
      .map((subject) => ({ subject, review: ofDesigns })),
  ];
  for (const { subject, review } of steps) {
    const { file, variant } = subject;
    const chosen = variant === undefined ? { baseOnly: true } : { variant: [variant] };
    const status = await withSearch(
      file,
      { ...common, ...chosen, ...(all[0] && { seed: all[0].review.seed }), warns: false },
      io,
      async (search) => {
        const found = await review(search, { subject, inputs, options });
        all.push(...found.map((each) => withDistinctName(each, all)));
        return EXIT.held;
      },
    );
    if (status !== EXIT.held) return status;
  }

  const comparison = compareReviews(all.map(({ review }) => review));
  const scenarios = new Map(
    all.flatMap(({ review, run }) => (run ? [[review.name, run.scenario] as const] : [])),
  );
  const page = { version: io.version, command: commandOf(files, options), date };
  const renderings = {
    text: (style: Style) => renderWritten(comparison, style, options),
    json: () => ({ pgherd: io.version, scenario: all[0]?.run?.scenario.name, ...comparison }),
    html: () => renderWrittenHtml(comparison, scenarios, page),
  };
  return publishSearch(renderings, EXIT[standingOf(comparison)], options, io);
}

/** Loads every file before the first run, and gives each the named variants that it has. */
async function listSubjects(
  files: readonly string[],
  variants: readonly string[],
  options: DesignsOptions,
  io: Io,
): Promise<Subject[] | { messages: string[] }> {
  const scenarios: LoadedScenario[] = [];
  for (const file of files) {
    const plan = await prepare(file, { ...options, baseOnly: true }, io);
    if (!plan.ok) return plan;
    scenarios.push(plan.scenario);
  }
  for (const variant of variants) {
    const choices = scenarios.map((each) => chooseRun(each, variant));
    const messages = choices.flatMap((each, i) =>
      each.ok ? [] : `pgherd: ${files[i]}: ${each.message}`,
    );
    if (messages.length === files.length) return { messages };
  }
  return scenarios.flatMap((scenario, i) => {
    const file = files[i] ?? '';
    const isShared = scenarios.some((other) => other !== scenario && other.name === scenario.name);
    const name = isShared ? file : scenario.name;
    const own = [...new Set(variants)].filter((variant) => {
      const choice = chooseRun(scenario, variant);
      return choice.ok && scenario.runs[choice.run]?.variant !== 'base';
    });
    const others = scenario.runs
      .map(({ variant }) => variant)
      .slice(1)
      .filter((each) => !own.includes(each));
    if (others.length > 0 && !options.quiet) {
      const names = listed(others.map(quotedName), 3);
      const note = withEscapedControls(`${file}: add --variant NAME to review ${names}`);
      io.stderr.write(`note: ${note}\n`);
    }
    const prefix = files.length > 1 ? `${name}/` : '';
    return [{ file, name }, ...own.map((variant) => ({ file, variant, name: prefix + variant }))];
  });
}

interface Question {
  readonly subject: Subject;
  readonly inputs: Inputs;
  readonly options: DesignsOptions;
}

async function reviewSubject(
  search: Search,
  { subject, inputs, options }: Question,
): Promise<Reviewed[]> {
  const { run, seed } = requestOf(search);
  const reviewed = await reviewFile(run, search.simulator, {
    name: subject.name,
    kind: subject.variant === undefined ? 'file' : 'variant',
    seed,
    utilization: inputs.utilization,
    survivesSite: inputs.survive === 'site',
    availability: options.availability !== false,
    onStep: search.announce,
  });
  return [reviewed];
}

function ofDesigns(search: Search, { inputs, options }: Question): Promise<Reviewed[]> {
  const { run, seed } = requestOf(search);
  const { designs, backups } = options;
  return reviewDesigns(run, search.simulator, {
    designs,
    backups,
    seed,
    region: scenarioRegion(inputs, run),
    ...wishesOf(inputs, undefined, designs),
    availability: options.availability !== false,
    onStep: search.announce,
  });
}

function requestOf({ requests: [request] }: Search): SimulationRequest {
  if (request === undefined) throw new Error('a search has at least one run');
  return request;
}

/** A saved design has the name of its design, and a variant can have that of its file. */
function withDistinctName(reviewed: Reviewed, earlier: readonly Reviewed[]): Reviewed {
  const { review } = reviewed;
  if (earlier.every((each) => each.review.name !== review.name)) return reviewed;
  return { ...reviewed, review: { ...review, name: `${review.name} (${review.kind})` } };
}
