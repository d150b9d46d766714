/** The part of reports/fidelity.md that covers the imported applications. */
import { percent, signedError, table } from '../markdown.ts';
import { originText } from '../stored.ts';
import type { Application } from './application.ts';
import { RESOLUTION } from './capacity.ts';
import { CONNECTIONS } from './clients.ts';
import { DEFINITIONS } from './questions.ts';
import { beforeCorrection, type Prediction, QUESTIONS, type Result } from './records.ts';
import { isWithin, realAnswer, type Spread, spreadOf } from './spread.ts';

export const TWIN_HEADING = '## Imported applications\n';

const METHOD = `\`npm run validate:fidelity -- --imported\` measures all applications and rewrites
this section alone. A release measures nothing: it fits each stored import and answers the
questions again. Each application runs on
a real server that is pinned to one core, under an open-loop load from ${CONNECTIONS} pgbench
connections. The server is imported from its totals, without a sample or a log, while the load runs.
pgherd and a spreadsheet then answer eight questions.

Each change is measured in several rounds, on its own copy of the data, in turns with today's load.
The host's speed drifts, so CPU utilization and capacity are corrected: they are scaled by the CPU
time of today's load just before and after them, relative to that at the import. A latency
drifts by more than a near standby adds, so the questions ask for its change against today's load
just before and after. Pages read need no correction.

"Real" is the median of the rounds, and the errors refer to it. The spread runs from the lowest
round to the highest. It includes the sampling noise of short measurements, so an answer within a
wide spread proves little. Conversely, even an exact answer lies outside the spread of three rounds
one time in four. Each round finds the capacity to within ${percent(Math.sqrt(RESOLUTION) - 1)},
with probes that are too short to show a slow decline under a sustained load.

Besides the import, pgherd is given the cores,
the memory, today's CPU utilization, the protocol, the number of connections, and a lone client's
round-trip and WAL flush times. The standby and PgBouncer share the clients' core and the server's
disk. Behind PgBouncer, clients do not prepare statements. A relay process delays the link to a
distant standby, and its round trip is measured. The answer with the smaller absolute error is
closer.

The spreadsheet's rules:

${[...new Set(QUESTIONS.map((question) => `- ${DEFINITIONS[question].rule}\n`))].join('')}`;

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
  if (results.length === 0) {
    return [TWIN_HEADING, METHOD, 'No application has been measured.\n'].join('\n');
  }
  const parts = results.map(([application, result]) => {
    const { base, prediction } = result;
    return [
      `### ${application.title} (\`${application.name}\`)\n`,
      `${ROLES[application.role]} PostgreSQL ${base.version}, ${application.protocol} protocol,\n` +
        `${Math.round(base.databaseBytes / 2 ** 20)} MB, ${Math.round(base.tps)} transactions ` +
        `per second at ${percent(base.cpuUtilization)} CPU utilization for ` +
        `${Math.round(base.seconds)} s.\n${roundsOf(result)}\nThe import took ` +
        `${Math.round(prediction.importSeconds)} s.\n` +
        originText({ ...result, measuredOn: base.measuredOn, commit: prediction.commit }),
      comparison(application, prediction, result),
    ].join('\n');
  });
  return [TWIN_HEADING, METHOD, ...parts].join('\n');
}

/** Says how the changes were measured, and how much the host's speed varied meanwhile. */
function roundsOf({ truth: { seconds, readings } }: Result): string {
  const all = Object.values(readings);
  const rounds = Math.min(...all.map(({ length }) => length));
  const today = spreadOf(all.flat().flatMap((reading) => reading.today));
  const often = rounds === 1 ? 'once' : `${rounds} times`;
  const drift = today
    ? `In between, today's load used ${range(today, percent)} of the CPU.`
    : "No figure is corrected for the host's drift.";
  return `Each change was measured ${often}, for ${seconds} s. ${drift}`;
}

const COLUMNS = [
  ...['Question', 'Real', 'Spread', 'Before correction'],
  ...['pgherd', 'Within the spread', 'Spreadsheet', 'Closer'],
];

/** Returns the match and the answers as Markdown; `measured` is null until there is a truth. */
export function comparison(
  application: Application,
  prediction: Prediction,
  result: Pick<Result, 'base' | 'truth'> | null,
): string {
  const rows = QUESTIONS.map((question) => {
    const { title, format } = DEFINITIONS[question];
    const { pgherd, spreadsheet } = prediction;
    const real = result && realAnswer(question, result);
    const readings = result?.truth.readings[question] ?? [];
    const raw = spreadOf(
      readings.filter(({ today }) => today.length > 0).map(({ value }) => value),
    );
    const within = isWithin(pgherd[question], real);
    const winner = closer(real?.median ?? null, pgherd[question], spreadsheet[question]);
    const cell = (answer: number | null) =>
      answer === null
        ? 'no answer'
        : `${format(answer)}${real?.median ? ` (${signedError(answer, real.median)})` : ''}`;
    const cells = [
      title(application),
      real ? format(real.median) : 'not measured',
      real && real.rounds > 1 ? range(real, format) : '',
      raw ? range(raw, format) : '',
      cell(pgherd[question]),
      within === null ? '' : within ? 'yes' : 'no',
      cell(spreadsheet[question]),
      winner,
    ];
    return { cells, within, winner };
  });
  const winners = rows.map(({ winner }) => winner).filter(Boolean);
  const wins = winners.filter((winner) => winner === 'pgherd').length;
  const spreads = rows.filter(({ within }) => within !== null);
  const hits = spreads.filter(({ within }) => within).length;
  const inside =
    spreads.length > 0 ? `, and within the spread on ${hits} of ${spreads.length}` : '';
  return [
    matchOf(prediction.match),
    table(
      COLUMNS,
      rows.map(({ cells }) => cells),
    ),
    `pgherd is closer on ${wins} of ${winners.length} questions${inside}.\n`,
  ].join('\n');
}

function range({ lowest, highest }: Spread, format: (value: number) => string): string {
  return [...new Set([format(lowest), format(highest)])].join(' to ');
}

function matchOf(match: Prediction['match']): string {
  if (match === null) return '`pgherd verify` gave no result.\n';
  const errors = TOTALS.map(([key]) => {
    const pair = beforeCorrection(match.totals)[key];
    return pair?.server ? signedError(pair.model, pair.server) : 'not measured';
  });
  return table(
    ['Match', ...TOTALS.map(([, label]) => label), 'Time on the same statements'],
    [[match.verdict, ...errors, percent(match.overlap)]],
  );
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
