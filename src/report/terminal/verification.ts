/** Prints a server beside its model: one verdict, the totals, and the statements that matter. */
import {
  counted,
  formatBytes,
  formatCount,
  formatPercent,
  formatSeconds,
} from '../../kernel/format.ts';
import { type Compared, ratioOf } from '../../measure/match.ts';
import type { ComparedStatement, Verification } from '../../studies/fit/verify.ts';
import { blocksText } from './blocks.ts';
import { type Style, shorten, table, wrap } from './style.ts';

const VERDICTS = {
  good: 'Good match: the scenario behaves like the server',
  fair: 'Fair match: answers will have a wider range',
  poor: 'Poor match: do not base a decision on this scenario',
} as const;

/** Statements are listed until they have this share of the time, on the server and in the model. */
const LISTED_SHARE = 0.95;
const MOST_STATEMENTS = 12;
const NAME_WIDTH = 26;
/** Loads that differ by more than this ratio are pointed out. */
const SAME_LOAD = 1.2;
const LEAST_COVERAGE = 0.95;
/** The share of the time from which a statement gets a note of its own. */
const NOTABLE = 0.05;
const MORE = '`pgherd verify FILE --verbose` compares the statements.';

/** A good match lists its statements only if `isFull`. In any other, they show what is wrong. */
export function verificationText(verification: Verification, style: Style, isFull = false): string {
  const { verdict, reasons } = verification;
  const paint = { good: style.good, fair: style.doubtful, poor: style.bad }[verdict];
  const isList = reasons.length > 1;
  const because = isList ? ', because' : reasons[0] ? `, because ${reasons[0]}.` : '.';
  const listed = isList ? reasons.map((reason) => `  - ${reason}`) : [];
  const paragraphs = [
    [...wrap(`${VERDICTS[verdict]}${because}`, style.width).map(paint), ...listed],
    table(totalRows(verification), style),
    isFull || verdict !== 'good' ? statementLines(verification, style) : [style.faint(MORE)],
    notesOn(verification).flatMap((note) => wrap(note, style.width)),
  ];
  return blocksText(paragraphs);
}

function totalRows({ totals, overlap }: Verification): string[][] {
  const row = (name: string, compared: Compared | null, format: (value: number) => string) =>
    compared ? [[name, format(compared.server), format(compared.model), errorOf(compared)]] : [];
  return [
    ['per second', 'server', 'model', 'error'],
    ...row('execution time', totals.executionTime, formatSeconds),
    ...row('planning time', totals.planningTime, formatSeconds),
    ...row('buffers', totals.buffers, formatCount),
    ...row('WAL', totals.walBytes, formatBytes),
    ...row('CPU utilization', totals.cpuUtilization, (share) => formatPercent(share, 1)),
    ...(overlap === null ? [] : [['time on the same statements', '', formatPercent(overlap), '']]),
  ];
}

function errorOf({ server, model }: Compared): string {
  if (server === 0) return '';
  const percent = Math.round(100 * (model / server - 1));
  return `${percent > 0 ? '+' : ''}${percent}%`;
}

function statementLines({ statements, totals }: Verification, style: Style): string[] {
  const shareOf = ({ rate, executionTime }: ComparedStatement, side: keyof Compared) =>
    executionTime ? (rate * executionTime[side]) / totals.executionTime![side] || 0 : 0;
  const isNeeded = (count: number) =>
    totals.executionTime === null ||
    (['server', 'model'] as const).some(
      (side) =>
        statements.slice(count).reduce((n, s) => n + shareOf(s, side), 0) > 1 - LISTED_SHARE,
    );
  const listed = statements.filter((_, i) => i === 0 || (i < MOST_STATEMENTS && isNeeded(i)));
  const rows = listed.map((each) => {
    const pair = (compared: Compared | null, format: (value: number) => string) =>
      compared
        ? [format(compared.server), each.isSimulated ? format(compared.model) : '-']
        : ['', ''];
    return [
      shorten(each.name.replace(/\s+/g, ' '), NAME_WIDTH),
      each.executionTime ? formatPercent(shareOf(each, 'server')) : '',
      ...pair(each.executionTime, formatSeconds),
      ...pair(each.buffers, formatCount),
      ...pair(each.walBytes, formatBytes),
    ];
  });
  const header = ['per call', 'share', 'time', 'model', 'buffers', 'model', 'WAL', 'model'];
  const left = statements.length - listed.length;
  const more = left > 0 ? [style.faint(`  and ${counted(left, 'more statement')}`)] : [];
  return [...table([header, ...rows], style), ...more];
}

function notesOn(verification: Verification): string[] {
  const { totals, calls, coverage, otherDatabases, statements, verdict } = verification;
  const unended = statements.filter(({ isSimulated }) => !isSimulated).length;
  const isFast = totals.executionTime && totals.executionTime.model < totals.executionTime.server;
  const missing = 1 - coverage - otherDatabases;
  const unexplained = statements
    .filter(({ isUnexplained, rate, executionTime: time }) => {
      return isUnexplained && rate * (time?.server ?? 0) > NOTABLE * totals.executionTime!.server;
    })
    .map(({ name }) => shorten(name.replace(/\s+/g, ' '), NAME_WIDTH));
  return [
    unexplained.length > 0 &&
      `The modelled work explains little of the time of ${unexplained.join(', ')}. The time is ` +
        'charged, but the server may use another plan, on which an index or less memory would ' +
        'act differently; compare `pgherd explain --plans` with its EXPLAIN.',
    missing > 1 - LEAST_COVERAGE &&
      `Statements that the scenario lacks have ${formatPercent(missing)} of the server's time.`,
    unended > 0 && `No call of ${counted(unended, 'statement')} ended in the model.`,
    ratioOf(calls) > SAME_LOAD &&
      `The server made ${formatCount(calls.server)} calls a second and the scenario ` +
        `${formatCount(calls.model)}. The model's figures are scaled to the server's calls.`,
    verdict !== 'good' &&
      isFast &&
      coverage >= LEAST_COVERAGE &&
      'Time that the server spent waiting for locks or a disk is not charged as CPU time. If it ' +
        'waits more than the model, check the memory and the disk, and turn on track_io_timing.',
    totals.cpuUtilization === null &&
      'The CPU time outside planning and execution is a guess; --cpu gives the real utilization.',
  ].filter((note) => typeof note === 'string');
}
