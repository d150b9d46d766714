/** `pgherd compare --designs`: sizes named designs for one load, and compares them. */

import { isPoorMatch } from '../../measure/match.ts';
import { referencePlans } from '../../player/designs/plans.ts';
import { renderComparisonHtml } from '../../report/designs/page.ts';
import { SAVED_HEADER, savedDesignText } from '../../report/designs/scenario-text.ts';
import { renderComparison } from '../../report/designs/terminal/text.ts';
import type { Scenario } from '../../scenario/model.ts';
import { shippedPlans } from '../../sql/planner/cache.ts';
import { listNames } from '../../studies/designs/candidates.ts';
import { partsOf } from '../../studies/designs/choice/entries.ts';
import { compareDesigns } from '../../studies/designs/comparison/compare.ts';
import type { Posed } from '../../studies/designs/inputs/inputs.ts';
import {
  applicationToday,
  type Checked,
  type Inputs,
  ownHardwareProblem,
  poseOnServer,
  RATES,
  readInputs,
  wishesOf,
} from '../../studies/designs/inputs/inputs.ts';
import {
  scenarioLoad,
  scenarioRegion,
  scenarioSettings,
} from '../../studies/designs/inputs/scenario-inputs.ts';
import { countsQueries } from '../../studies/designs/load-text.ts';
import type { DesignOptions } from '../../studies/designs/options.ts';
import { listDesigns } from '../../studies/designs/own-designs.ts';
import { INPUTS } from '../../studies/designs/question.ts';
import type { DesignComparison } from '../../studies/designs/result.ts';
import { contendersOf } from '../../studies/designs/winners.ts';
import { isSetAside } from '../../studies/verdicts/judge.ts';
import type { Source } from '../../workers/model.ts';
import { type DesignsOptions, flagOf } from '../commands/compare-options.ts';
import { commandLine } from '../commands/replay.ts';
import { EXIT, type ExitStatus, refuse } from '../exit.ts';
import type { Io } from '../io.ts';
import { withAvailability } from '../options/availability.ts';
import { reportPaths } from '../options/report-files.ts';
import { pageCommand } from '../page-command.ts';
import { SavingFolder } from '../saving-folder.ts';
import { ScenarioSaver } from '../scenario-saver.ts';
import { publishSearch, type Search, withSearch } from '../search.ts';
import { renderDesignBill } from './bill.ts';
import { sortSettings } from './design-settings.ts';
import { readReviewDate } from './review-date.ts';

const SAVED_DESIGN = { header: SAVED_HEADER, description: 'a saved design' };
const NOT_IN_QUERIES =
  'of a scenario counts its transactions; divide the queries by the statements in a transaction, ' +
  'and give a rate such as 200/s';

/** The options of a comparison that follow from the inputs. */
type Asked = ReturnType<typeof wishesOf> &
  Pick<DesignOptions, 'application' | 'load' | 'region' | 'meanLoad' | 'derivations' | 'overrides'>;
type Options = DesignsOptions & { file: string | undefined };

export async function designsCommand(
  [file]: readonly string[],
  given: DesignsOptions,
  io: Io,
): Promise<ExitStatus> {
  const options = { ...withAvailability(given), file };
  const queries = RATES.find((key) => file !== undefined && countsQueries(options[key]));
  if (queries) return refuseInputs({ ok: false, problems: { [queries]: NOT_IN_QUERIES } }, io);
  const inputs = readDesignInputs(options, io);
  if (typeof inputs === 'number') return inputs;
  return (file === undefined ? ofApplication : ofScenario)(inputs, options, io);
}

/** Returns the inputs of a comparison, or refuses them and returns the exit status. */
export function readDesignInputs(options: DesignsOptions, io: Io): Inputs | ExitStatus {
  const inputs = readInputs(options, flagOf);
  if (!inputs.ok) return refuseInputs(inputs, io);
  const unused = ownHardwareProblem(options.designs ?? [], inputs.value);
  if (unused) return refuseInputs({ ok: false, problems: unused }, io);
  const count = serverCountProblem(options.designs, inputs.value);
  if (count) return refuseInputs({ ok: false, problems: count }, io);
  for (const note of inputs.value.adjustments ?? []) io.stderr.write(`note: ${note}\n`);
  return inputs.value;
}

/** Returns the reason if `--replicas` or `--workers` would change none of the designs. */
function serverCountProblem(names: readonly string[] | undefined, { replicas, workers }: Inputs) {
  const sharded = names?.map((name) => Boolean(partsOf(name, false, undefined).design.shards));
  if (workers && sharded?.includes(true) === false)
    return { workers: 'is used by no design; add citus to --designs' };
  if (replicas && sharded?.includes(false) === false)
    return { replicas: 'does not apply to citus; give it more workers with --workers' };
  return null;
}

function refuseInputs({ problems }: Checked<unknown> & { ok: false }, io: Io): ExitStatus {
  const lines = Object.entries(problems).map(([key, why]) => `pgherd: ${flagOf(key)} ${why}`);
  return refuse(lines, io);
}

const QUIET_BASE = { baseOnly: true, warns: false };

/** The built-in statements need no planner, unless `--set` may have changed them. */
function sourceOf({ scenario, application }: Posed, set: readonly string[]): Source {
  const source = { file: 'typical-application', text: JSON.stringify(scenario) };
  if (set.some((each) => /^\s*(workload|postgresql|servers)\b/.test(each))) return source;
  return { ...source, reference: referencePlans(shippedPlans, [application.workload ?? 'shop']) };
}

async function ofApplication(inputs: Inputs, options: Options, io: Io): Promise<ExitStatus> {
  const today = applicationToday(inputs, options.designs);
  if (!today.ok) return refuseInputs(today, io);
  const posed = await poseOnServer(inputs, today.value, options.designs);
  if (!posed.ok) return refuseInputs(posed, io);
  const { application, derivations } = posed.value;
  const asked = {
    application,
    meanLoad: application.meanLoad,
    derivations,
    ...wishesOf(inputs, posed.value.today, options.designs),
  };
  const question = { designs: options.designs, ...asked };
  const settings = await sortSettings(posed.value.scenario, options.set ?? [], question, io);
  const { ofScenario: set, overrides, refusals } = settings;
  if (refusals.length > 0) return refuse(refusals, io);
  return withSearch(sourceOf(posed.value, set), { ...options, ...QUIET_BASE, set }, io, (search) =>
    answer(search, { overrides, ...asked }, options, io),
  );
}

async function ofScenario(inputs: Inputs, options: Options, io: Io): Promise<ExitStatus> {
  const { file, designs } = options;
  const question = { designs, ...wishesOf(inputs, undefined, designs) };
  const { overrides, ...settings } = await sortSettings(file!, options.set ?? [], question, io);
  if (settings.refusals.length > 0) return refuse(settings.refusals, io);
  const set = [...scenarioSettings(inputs), ...settings.ofScenario];
  return withSearch(file!, { ...options, ...QUIET_BASE, set }, io, async (search) => {
    const request = search.requests[0]!;
    const load = await scenarioLoad(inputs, request, search.simulator, options.designs);
    if (!load.ok) return refuseInputs(load, io);
    const region = scenarioRegion(inputs, request.run);
    const wishes = wishesOf(inputs, load.value.today, options.designs);
    const asked = { region, overrides, ...load.value, ...wishes };
    const status = await answer(search, asked, options, io);
    const { scenario, values } = request.run;
    const hasTopology = scenario.servers.size > 1 || 'hardware' in values;
    if (hasTopology && status !== EXIT.badInput && !options.quiet) {
      const hint = 'add --as-written to review those too';
      io.stderr.write(`note: the designs replace the servers of ${file}; ${hint}\n`);
    }
    return status;
  });
}

async function answer(search: Search, asked: Asked, options: Options, io: Io): Promise<ExitStatus> {
  const { run, seed } = search.requests[0]!;
  const { designs, backups, save } = options;
  const saver = new ScenarioSaver(SAVED_DESIGN, options);
  const folder = save === undefined ? null : new SavingFolder(save, saver);
  const obstacle = folder?.obstacle(
    listDesigns({ designs, ...asked }).flatMap((name) =>
      listNames(
        { name, parts: partsOf(name, false, undefined) },
        run.scenario,
        Boolean(designs?.length),
      ),
    ),
    reportPaths(options),
  );
  if (obstacle) return refuse([`pgherd: ${obstacle}`], io);
  const date = options.html ? readReviewDate(io.env.SOURCE_DATE_EPOCH) : undefined;
  if (typeof date === 'string') return refuse([`pgherd: ${date}`], io);
  const preview = (early: DesignComparison) =>
    search.preview((style) => renderComparison(early, style, options.verbose));
  const isDetailed = Boolean(options.verbose || options.json || options.html);
  const scenarios = new Map<string, Scenario>();
  const comparison = await compareDesigns(run, search.simulator, {
    designs,
    backups,
    seed,
    ...asked,
    isEstimate: options.estimate,
    showsAll: isDetailed,
    scaling: isDetailed,
    sensitivity: isDetailed,
    availability: options.availability !== false,
    onStep: search.announce,
    onEstimated: preview,
    onSized: (name, scenario) => scenarios.set(name, scenario),
  });
  search.end();
  const built = comparison.designs.filter(({ scenario }) => scenario !== null);
  const names = built.map(({ name }) => name);
  const failure = folder?.save(names, built.map(savedDesignText));
  const written = folder === null || failure ? [] : names.map((name) => folder.pathOf(name));
  const saved = written.length > 0 ? `\nwrote ${written.join(', ')}\n` : '';
  const page = {
    version: io.version,
    command: commandOf(options.file ? [options.file] : [], options),
    date,
  };
  const status = await publishSearch(
    {
      text: (style) =>
        renderComparison(comparison, style, options.verbose) +
        (options.bill ? renderDesignBill(comparison, style) : '') +
        saved,
      json: () => ({ pgherd: io.version, ...comparison, written }),
      html: async () => renderComparisonHtml(comparison, scenarios, page),
    },
    statusOf(comparison),
    options,
    io,
  );
  return failure ? refuse([`pgherd: ${failure}`], io) : status;
}

function statusOf(comparison: DesignComparison): ExitStatus {
  const statuses = comparison.designs.map(({ status }) => status);
  // A quote that is too small is an answer, and not a mistake in the question.
  const isSpecified = comparison.designs.some(({ purchase }) => purchase?.server);
  if (!isSpecified && statuses.every((each) => each === 'unavailable')) return EXIT.badInput;
  const isOpen =
    isPoorMatch(comparison) ||
    comparison.designs.every(({ status, checks }) => status !== 'meets' || checks.some(isSetAside));
  if (statuses.includes('meets')) return isOpen ? EXIT.inconclusive : EXIT.held;
  // An estimate passes no requirement, and fails none.
  const isRequired = comparison.designs.some(({ checks }) => checks.length > 0);
  const isExpected = contendersOf(comparison.designs).length > 0 && !isPoorMatch(comparison);
  if (comparison.isEstimate) return isExpected && !isRequired ? EXIT.held : EXIT.inconclusive;
  return statuses.includes('undecided') ? EXIT.inconclusive : EXIT.failed;
}

/** Returns the command that reproduces a page. */
export function commandOf(files: readonly string[], options: DesignsOptions): string {
  const { designs } = options;
  const words = [
    ...(options.asWritten ? ['--as-written'] : []),
    ...(designs ? ['--designs', designs.join(',')] : []),
    ...(options.estimate ? ['--estimate'] : []),
    ...INPUTS.flatMap((key) => (options[key] === undefined ? [] : [flagOf(key), options[key]])),
    ...(options.backups === false ? ['--no-backups'] : []),
    ...(options.availability === false ? ['--no-availability'] : []),
  ];
  return `${pageCommand('compare', files, options)} ${commandLine(words)}`;
}
