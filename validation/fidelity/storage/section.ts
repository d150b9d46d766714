/** The part of reports/fidelity.md that covers Aurora, Neon and AlloyDB. */
import { failure, type Job, type Outcome, type Planned } from '../jobs/job.ts';
import { labelOf } from '../labels.ts';
import { table } from '../markdown.ts';
import { STORAGE_EXPERIMENTS } from './catalog.ts';
import type { Comparison, StorageExperiment } from './experiment.ts';

/** The section precedes the cloud results, and starts with this line. */
export const STORAGE_HEADING = '## Storage architectures\n';

const METHOD = `\`npm run validate:fidelity -- --storage\` rewrites this section alone; with
\`--only aurora-lag\` it prints that experiment instead. The published systems are far larger than
the simulated ones, so only ratios and shapes are compared, with one seed each.
`;

/** Plans the Markdown of the experiments with the given IDs, or of all if `only` is null. */
export function planStorage(only: readonly string[] | null): Planned<string> {
  const wanted = STORAGE_EXPERIMENTS.filter(({ id }) => only?.includes(id) ?? true);
  const jobs = wanted.map(({ id }): Job => {
    return { section: 'storage', name: id, cost: 20, task: 'runStorage', given: [id] };
  });
  return {
    jobs,
    finish(outcomeOf) {
      const parts = wanted.map((each, index) => partOf(each, outcomeOf(jobs[index]!)));
      return [STORAGE_HEADING, METHOD, ...parts].join('\n');
    },
  };
}

export function runStorage(id: string): Comparison[] {
  return STORAGE_EXPERIMENTS.find((each) => each.id === id)!.run();
}

function partOf(experiment: StorageExperiment, outcome: Outcome<Comparison[]>): string {
  const { id, title, source, notes } = experiment;
  const header = ['Quantity', 'Published', 'Accepted', 'Simulated', 'Verdict'];
  const rows =
    'error' in outcome ? `${failure(outcome.error)}\n` : table(header, outcome.value.map(rowOf));
  return [`### ${title} (\`${labelOf(id)}\`)\n`, `Source: ${source}. ${notes}\n`, rows].join('\n');
}

function rowOf({ quantity, published, accepted: [low, high], simulated }: Comparison): string[] {
  const text = (value: number) => String(Number(value.toPrecision(3)));
  const range = Number.isFinite(high) ? `${text(low)} to ${text(high)}` : `${text(low)} or more`;
  const verdict = simulated >= low && simulated <= high ? 'met' : '**missed**';
  return [quantity, published, range, text(simulated), verdict];
}
