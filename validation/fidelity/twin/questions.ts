/** The questions, and a spreadsheet's answer to each from today's figures. */
import { percent } from '../markdown.ts';
import type { Application } from './application.ts';
import {
  type Answers,
  type Base,
  QUESTIONS,
  type Question,
  type StandbyQuestion,
} from './records.ts';

export const POOL_SIZE = 2;

/** PgBouncer before 1.21 has no prepared statements in transaction mode, so clients drop them. */
export function pooledProtocol({ protocol }: Application): Application['protocol'] {
  return protocol === 'prepared' ? 'extended' : protocol;
}

interface Definition {
  title(application: Application): string;
  format(answer: number): string;
  /** The spreadsheet's rule, as a sentence. */
  readonly rule: string;
  spreadsheet(base: Base, application: Application): number;
}

const milliseconds = (value: number) => `${value.toFixed(value < 10 ? 2 : 1)} ms`;
const utilization = (share: number) => `${(100 * share).toFixed(1)}%`;

const TARGET_UTILIZATION = 0.7;
/** Under the 80/20 rule, a cache for a share s of the data serves s to this power of the reads. */
const EIGHTY_TWENTY = Math.log(0.8) / Math.log(0.2);

function ofStandby(question: StandbyQuestion, place: string): Definition {
  return {
    title: () => `A synchronous standby ${place}: added write latency`,
    format: milliseconds,
    rule: 'A synchronous standby adds one round trip and one WAL flush to each write.',
    spreadsheet: ({ standbyRoundTripMs, flushMs }) => standbyRoundTripMs[question] + flushMs,
  };
}

export const DEFINITIONS: Readonly<Record<Question, Definition>> = {
  doubleLoad: {
    title: () => 'Twice the load: CPU utilization',
    format: utilization,
    rule: 'CPU utilization is proportional to the load.',
    spreadsheet: ({ cpuUtilization }) => 2 * cpuUtilization,
  },
  capacity: {
    title: ({ p99LimitMs }) => `Capacity at p99 < ${p99LimitMs} ms: transactions per second`,
    format: (tps) => Math.round(tps).toLocaleString('en-US'),
    rule: `Capacity is today's load scaled to ${percent(TARGET_UTILIZATION)} CPU utilization.`,
    spreadsheet: ({ tps, cpuUtilization }) => (tps * TARGET_UTILIZATION) / cpuUtilization,
  },
  index: {
    title: () => 'A new index: CPU utilization',
    format: utilization,
    rule: "An index removes its statement's execution time from the CPU time.",
    spreadsheet({ cpuUtilization, statements, seconds }, { index }) {
      const own = statements.filter(({ query }) => query.includes(index.statementContains));
      if (own.length === 0) throw new Error(`no statement contains "${index.statementContains}"`);
      return cpuUtilization - own.reduce((sum, each) => sum + each.executionMs, 0) / 1000 / seconds;
    },
  },
  smallBuffers: {
    title: ({ smallSharedBuffers }) =>
      `\`shared_buffers\` of ${smallSharedBuffers}: pages read per transaction`,
    format: (reads) => reads.toFixed(1),
    rule: 'Page accesses follow the 80/20 rule, and shared buffers hold the hottest pages.',
    spreadsheet({ buffersPerTransaction, databaseBytes }, { smallSharedBuffers }) {
      const cached = (Number.parseInt(smallSharedBuffers, 10) * 2 ** 20) / databaseBytes;
      return buffersPerTransaction * (1 - Math.min(1, cached) ** EIGHTY_TWENTY);
    },
  },
  standby: ofStandby('standby', 'on loopback'),
  nearStandby: ofStandby('nearStandby', '1 ms away'),
  farStandby: ofStandby('farStandby', '10 ms away'),
  pool: {
    title: () => `PgBouncer with a pool of ${POOL_SIZE}: p99 latency ÷ today's`,
    format: (ratio) => ratio.toFixed(2),
    rule: 'A pool with more connections than are busy on average leaves the p99 unchanged.',
    spreadsheet: () => 1,
  },
};

export function spreadsheetAnswers(application: Application, base: Base): Answers {
  const answers = QUESTIONS.map((each) => [each, DEFINITIONS[each].spreadsheet(base, application)]);
  return Object.fromEntries(answers);
}
