/** The part of reports/fidelity.md that covers the imported applications. */
import { percent, table } from '../markdown.ts';
import type { Application } from './application.ts';
import { CONNECTIONS } from './load.ts';
import { DEFINITIONS } from './questions.ts';
import { type Answers, type Prediction, QUESTIONS, type Result } from './records.ts';

export const TWIN_HEADING = '## Imported applications\n';

const METHOD = `\`npm run fidelity -- --imported\` measures all applications and rewrites
this section alone; a whole run measures only the held-out one. Each application runs on
a real server that is pinned to one core, under an open-loop load from ${CONNECTIONS} pgbench
connections. The server is imported, pgherd and a spreadsheet answer six questions, and then each
change is measured once, on a fresh copy of the data. Today's load is then measured again: a
difference is the host's own variation, which the errors include.

Besides the import, pgherd is given the cores,
the memory, today's CPU utilization, the protocol, the number of connections, and a lone client's
round-trip and WAL flush times. The standby and PgBouncer share the clients' core and the server's
disk. Behind PgBouncer, clients do not prepare statements. An import may split a script into
several transactions, so the two latencies are today's with the simulated change applied: the added
time for writes, and the ratio for the p99. The answer with the smaller absolute error is closer.

The spreadsheet's rules:

${QUESTIONS.map((question) => `- ${DEFINITIONS[question].rule}\n`).join('')}`;

const ROLES = {
  development: 'This application was **used to develop the fit**.',
  'held-out':
    'This application was **written afterwards**, without knowledge of the fit. It guided the\n' +
    'model of job queues, so its capacity is not a blind test.',
};

const TOTALS = [
  ['executionTime', 'Execution time'],
  ['buffers', 'Buffers'],
  ['walBytes', 'WAL'],
  ['cpuUtilization', 'CPU utilization'],
] as const;

export function twinSection(results: readonly (readonly [Application, Result])[]): string {
  const parts = results.map(([application, { commit, base, prediction, truth }]) =>
    [
      `### ${application.title} (\`${application.name}\`)\n`,
      `${ROLES[application.role]} PostgreSQL ${base.version}, ${application.protocol} protocol,\n` +
        `${Math.round(base.databaseBytes / 2 ** 20)} MB, ${Math.round(base.tps)} transactions ` +
        `per second at ${percent(base.cpuUtilization)} CPU utilization. Today's load ran for ` +
        `${base.seconds} s,\nand each change for ${truth.seconds} s. Measured again after the ` +
        `changes, today's load used ${percent(truth.unchangedCpuUtilization)} of the CPU.\n` +
        `The import took ${Math.round(prediction.importSeconds)} s, at commit ${commit}.\n`,
      comparison(application, prediction, truth.answers),
    ].join('\n'),
  );
  const body = parts.length > 0 ? parts : ['No application has been measured.\n'];
  return [TWIN_HEADING, METHOD, ...body].join('\n');
}

/** Returns the match and the answers as Markdown; `real` is null before the truth is measured. */
export function comparison(
  application: Application,
  { match, pgherd, spreadsheet }: Prediction,
  real: Answers | null,
): string {
  const rows = QUESTIONS.map((question) => {
    const { title, format } = DEFINITIONS[question];
    const truth = real?.[question] ?? null;
    const cell = (answer: number | null) =>
      answer === null
        ? 'no answer'
        : `${format(answer)}${truth ? ` (${error(answer, truth)})` : ''}`;
    return [
      title(application),
      truth === null ? 'not measured' : format(truth),
      cell(pgherd[question]),
      cell(spreadsheet[question]),
      closer(truth, pgherd[question], spreadsheet[question]),
    ];
  });
  const winners = rows.map((row) => row.at(-1)).filter(Boolean);
  const wins = winners.filter((winner) => winner === 'pgherd').length;
  return [
    matchOf(match),
    table(['Question', 'Real', 'pgherd', 'Spreadsheet', 'Closer'], rows),
    `pgherd is closer on ${wins} of ${winners.length} questions.\n`,
  ].join('\n');
}

function matchOf(match: Prediction['match']): string {
  if (match === null) return '`pgherd verify` gave no result.\n';
  const errors = TOTALS.map(([key]) => {
    const pair = match.totals[key];
    return pair?.server ? error(pair.model, pair.server) : 'not measured';
  });
  return table(
    ['Match', ...TOTALS.map(([, label]) => label), 'Time on the same statements'],
    [[match.verdict, ...errors, percent(match.overlap)]],
  );
}

function error(predicted: number, real: number): string {
  return `${predicted < real ? '-' : '+'}${percent(Math.abs(predicted / real - 1))}`;
}

/** A missing answer loses. Returns an empty string if the truth is not known. */
function closer(real: number | null, pgherd: number | null, spreadsheet: number | null): string {
  if (real === null) return '';
  const distance = (answer: number | null) => Math.abs((answer ?? Infinity) - real);
  if (distance(pgherd) === distance(spreadsheet)) return 'neither';
  return distance(pgherd) < distance(spreadsheet) ? 'pgherd' : 'spreadsheet';
}

/** Returns `report` with `section` in place of its own, or else before the heading `next`. */
export function withTwin(report: string, section: string, next: string): string {
  const end = report.includes(`\n${next}`) ? report.indexOf(`\n${next}`) : report.length;
  const [before] = report.slice(0, end).split(`\n${TWIN_HEADING}`);
  return `${before}\n${section}${report.slice(end)}`;
}
