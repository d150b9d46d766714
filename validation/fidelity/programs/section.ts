/** The part of reports/fidelity.md that covers the real programs. */

import { percent, signedError, table } from '../markdown.ts';
import { originText } from '../stored.ts';
import { beforeCorrection } from '../twin/records.ts';
import { IMPORTS, type Import, type Outcome, type Result, type Truth } from './records.ts';
import { SECONDS } from './sample.ts';

const HEADING = '## Real programs\n';

const METHOD = `\`npm run validate:fidelity -- --programs\` installs programs that others wrote,
and rewrites this section alone. A release measures nothing: it fits and verifies each stored
import again. Each program runs under a random, open-loop load on one core,
and its server on another. A statement log is taken for ${SECONDS.log} s.
The server is then imported twice from the same ${SECONDS.sample} s, with and without the log, and
each import is fitted and verified. pgherd is given the cores, the memory and the CPU utilization.

The figures are the model's errors. Times are fitted, so buffers, rows and WAL are the evidence
that the model does the server's work. All programs but a blind one were used to develop the import.
The WAL column is before the fit's correction; the reasons for a verdict give the corrected volume.
`;

const TOTALS = {
  executionTime: 'Execution',
  planningTime: 'Planning',
  cpuUtilization: 'CPU',
  buffers: 'Buffers',
  rows: 'Rows',
  walBytes: 'WAL',
};

const LOG: Readonly<Record<Import, string>> = { 'with-log': 'with', 'without-log': 'without' };

export function programsSection(results: readonly Result[]): string {
  if (results.length === 0) return [HEADING, METHOD, 'No program has been measured.\n'].join('\n');
  const head = ['Program', 'Log', 'Match', ...Object.values(TOTALS), 'Same statements'];
  const rows = results.flatMap(({ sample, outcomes }) =>
    IMPORTS.map((which) => [
      sample.truth ? `${sample.title} (blind)` : sample.title,
      LOG[which],
      ...matchCells(outcomes[which]),
    ]),
  );
  const parts = [
    table(head, rows),
    tally(results) + notRecomputed(results),
    ...results.map(programPart),
  ];
  return [HEADING, METHOD, ...parts].join('\n');
}

function matchCells({ match }: Outcome): string[] {
  const errors = Object.keys(TOTALS).map((key) => {
    const total = match && beforeCorrection(match.totals)[key as keyof typeof TOTALS];
    return total?.server ? signedError(total.model, total.server) : '';
  });
  return [match?.verdict ?? 'none', ...errors, percent(match?.overlap ?? null)];
}

/** Counts the verdicts of the programs that are not blind. */
function tally(results: readonly Result[]): string {
  const known = results.filter(({ sample }) => sample.truth === null);
  const counts = (which: Import) => {
    const verdicts = known.map(({ outcomes }) => outcomes[which].match?.verdict ?? 'poor');
    const count = (verdict: string) => verdicts.filter((each) => each === verdict).length;
    return `${count('good')} good, ${count('fair')} fair and ${count('poor')} poor`;
  };
  return (
    `The matches are ${counts('with-log')} with a log, and ${counts('without-log')} without\n` +
    'one. A blind test is not counted, and an import without a verdict counts as poor.\n'
  );
}

/** Names the rows of the table that an earlier pgherd may have written. */
function notRecomputed(results: readonly Result[]): string {
  const old = results.filter(({ sample }) => sample.importedBy === undefined);
  const names = old.map(({ sample, version }) => `${sample.title} (pgherd ${version})`);
  return old.length === 0 ? '' : `These rows are **not recomputed**: ${names.join(', ')}.\n`;
}

function programPart({ sample, outcomes, version, commit }: Result): string {
  const facts =
    `Version ${sample.origin}, on PostgreSQL ${sample.postgres} with ` +
    `${Math.round(sample.databaseBytes / 2 ** 20)} MB and a log in the ${sample.logFormat} ` +
    `format.\n${Math.round(sample.requestsPerSecond)} requests per second at ` +
    `${percent(sample.cpuUtilization)} CPU utilization.\n` +
    originText({ ...sample, version, commit });
  const remarks = IMPORTS.flatMap((which) => {
    const { match, failures } = outcomes[which];
    const all = [...(match?.reasons ?? []), ...failures];
    const verdict = match?.verdict ?? 'no verdict';
    const start = which === 'with-log' ? 'With' : 'Without';
    return all.length > 0 ? [`- ${start} the log (${verdict}): ${all.join('; ')}\n`] : [];
  });
  return [
    `### ${sample.title}${sample.truth ? ': the blind test' : ''}\n`,
    `${sample.description}\n${facts}`,
    ...(remarks.length > 0 ? [remarks.join('')] : []),
    ...(sample.truth ? [blindPart(sample.truth, outcomes)] : []),
  ].join('\n');
}

function blindPart(truth: Truth, outcomes: Result['outcomes']): string {
  const real = truth.readsPerRequest;
  const shown = (value: number) => String(Number(value.toPrecision(3)));
  const answers = IMPORTS.map((which) => {
    const value = outcomes[which].readsPerRequest;
    return value === null ? 'no answer' : `${shown(value)} (${signedError(value, real)})`;
  });
  const question = `Pages read per request, with ${truth.smallSharedBuffers} of \`shared_buffers\``;
  const head = ['Question', 'Real', 'With the log', 'Without it'];
  return table(head, [[question, shown(real), ...answers]]);
}
