/** The part of reports/fidelity.md that covers Citus. */
import { failure, type Job, type Outcome, type Planned } from '../jobs/job.ts';
import { percent, table } from '../markdown.ts';
import { type CitusExperiment, type Comparison, isMet } from './comparison.ts';
import { DEADLOCKS, RECOVERY } from './failures.ts';
import { FAN_OUT } from './fan-out.ts';
import { TRANSACTIONS } from './transactions.ts';

/** The section precedes the storage architectures, and starts with this line. */
export const CITUS_HEADING = '## Citus\n';

const EXPERIMENTS: readonly CitusExperiment[] = [TRANSACTIONS, FAN_OUT, DEADLOCKS, RECOVERY];

const METHOD = `\`npm run validate:fidelity -- --citus\` rewrites this section alone.
The measurements are of Citus 13.2.2 on
PostgreSQL 15.18: a coordinator, two workers, 32 shards and one pgbench client, all on one busy
two-core host. "With delay" adds 2.5 ms each way between the coordinator and the workers, except
to TCP handshakes. The workers trust the coordinator. The simulation uses default CPU costs,
a 0.3 ms fsync and one seed. The model was written with these measurements at hand, so they check
its protocol and are not a blind prediction.

Cells show measured → simulated, and **bold** is a miss. Counts must be equal, and times
within 15%. Figures in parentheses are not judged: they mostly reflect the load on that host.
`;

/** Plans the section's Markdown, with a job for each experiment. */
export function planCitus(): Planned<string> {
  const jobs = EXPERIMENTS.map(({ title: name }, index): Job => {
    return { section: 'Citus', name, cost: 10, task: 'runCitus', given: [index] };
  });
  return {
    jobs,
    finish(outcomeOf) {
      const parts = EXPERIMENTS.map((each, index) => partOf(each, outcomeOf(jobs[index]!)));
      return [CITUS_HEADING, METHOD, ...parts].join('\n');
    },
  };
}

export function runCitus(index: number): Comparison[] {
  return EXPERIMENTS[index]!.run();
}

function partOf({ title, notes }: CitusExperiment, outcome: Outcome<Comparison[]>): string {
  if ('error' in outcome) return `### ${title}\n\n${failure(outcome.error)}\n`;
  const all = outcome.value;
  const quantities = [...Map.groupBy(all, ({ quantity }) => quantity).keys()];
  const rows = [...Map.groupBy(all, ({ point }) => point)].map(([point, own]) => [
    point,
    ...quantities.map((name) => cellOf(own.find(({ quantity }) => quantity === name))),
  ]);
  const verdicts = all.map(isMet).filter((met) => met !== null);
  const tally = `Within tolerance: ${verdicts.filter(Boolean).length} of ${verdicts.length}.\n`;
  return [`### ${title}\n`, `${notes}\n`, table(['', ...quantities], rows), tally].join('\n');
}

function cellOf(comparison: Comparison | undefined): string {
  if (!comparison) return '';
  const { measured, simulated, tolerance } = comparison;
  if (Number.isNaN(simulated)) return `**${measured} → no value**`;
  const pair = `${measured} → ${Number(simulated.toPrecision(3))}`;
  if (tolerance === null) return `(${pair})`;
  const error = simulated / measured - 1;
  const text =
    tolerance > 0 ? `${pair}, ${error < 0 ? '-' : '+'}${percent(Math.abs(error))}` : pair;
  return isMet(comparison) ? text : `**${text}**`;
}
