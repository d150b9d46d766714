import { lineOf, type SourceFile } from '../../scripts/shared/source.ts';
import { folderOf, upTo } from './layers.ts';

/** The folders that compute a run, which must give the same bits on every host and in a browser. */
export const DETERMINISTIC_FOLDERS = upTo('run').filter(
  (folder) => !['platform', 'sql/parse', 'sql/planner'].includes(folder),
);

interface Ban {
  readonly pattern: RegExp;
  readonly instead: string;
}

/** Constructs that would make a run depend on the host, with their replacements. */
const UNREPEATABLE: readonly Ban[] = [
  { pattern: /\bDate\b/g, instead: 'simulated time, `sim.now`' },
  { pattern: /(?<![.\w])performance\.\w+/g, instead: 'simulated time, `sim.now`' },
  { pattern: /\bMath\.random\b/g, instead: 'a named stream, `sim.random(path)`' },
  { pattern: /(?<![.\w])(?:crypto|randomUUID)\b/g, instead: 'a named stream, `sim.random(path)`' },
  { pattern: /\bMath\.pow\b|\*\*/g, instead: '`pow` of kernel/arithmetic.ts, or a product' },
  { pattern: /\bMath\.log\w*/g, instead: '`ln` of kernel/arithmetic.ts' },
  { pattern: /\bMath\.exp\w*/g, instead: '`exp` of kernel/arithmetic.ts' },
  {
    pattern: /\bMath\.(?:a?(?:sin|cos|tan)h?|atan2|cbrt|hypot)\b/g,
    instead: 'arithmetic whose last bit the standard fixes (+ - * / and Math.sqrt)',
  },
  {
    pattern: /\b(?:setTimeout|setInterval|setImmediate|queueMicrotask|process\.nextTick)\b/g,
    instead: '`yield sim.hold(...)`',
  },
  {
    pattern: /\bPromise\b|\basync\s*(?:function\b|\(|\*|\w+\s*(?:=>|\())|\bawait\s/g,
    instead: 'a generator process',
  },
  {
    pattern: /\blocaleCompare\b|\btoLocale\w+|\bIntl\b/g,
    instead: 'comparison by `<`, or formatting of your own',
  },
  {
    pattern: /\bfor\s*\(\s*(?:const|let|var)\s+\w+\s+in\s/g,
    instead: '`for ... of` over an array, or over Object.keys',
  },
];

/** Patterns that are forbidden in every file. */
const UNFINISHED: readonly Ban[] = [
  {
    pattern: /\b(?:test|it|describe|suite)(?:\.\w+)*\.(?:only|skip|todo)\b/g,
    instead: 'a test that runs',
  },
  { pattern: /\bas any\b|\bas unknown as any\b/g, instead: 'the type it has' },
];

/** Forbidden patterns that are also checked in comments and strings. */
const UNFINISHED_TEXT: readonly Ban[] = [
  { pattern: /@ts-(?:ignore|nocheck|expect-error)/g, instead: 'code that the compiler accepts' },
  { pattern: /\b(?:TO[D]O|FIX[M]E|XX[X])\b/g, instead: 'the work done, or a line in Left out' },
];

/** Domain terms that must not appear in the kernel. */
const SUBJECT: readonly Ban[] = [
  {
    pattern: new RegExp(
      `postgres|vacuum|checkpoint|backend|standby|replica|patroni|database|walsender|\\bpg\\w*|${[
        'wal|lsn|etcd|sql|tuples?|transactions?|commits?|query|queries|primary|relations?',
      ].map((words) => `\\b(?:${words})\\b`)}`,
      'gi',
    ),
    instead: 'the general notion: the kernel does not know what is simulated',
  },
];

function faultsIn(path: string, text: string, bans: readonly Ban[]): string[] {
  return bans.flatMap(({ pattern, instead }) =>
    [...text.matchAll(pattern)].map(
      (match) => `${path}:${lineOf(text, match.index)}: ${match[0].trim()} - write ${instead}`,
    ),
  );
}

export function repeatabilityFaults(file: SourceFile): string[] {
  return DETERMINISTIC_FOLDERS.includes(folderOf(file.path) ?? '')
    ? faultsIn(file.path, file.code, UNREPEATABLE)
    : [];
}

export function unfinishedFaults(file: SourceFile): string[] {
  return [
    ...faultsIn(file.path, file.code, UNFINISHED),
    ...faultsIn(file.path, file.text, UNFINISHED_TEXT),
  ];
}

export function subjectFaults(path: string, text: string): string[] {
  return faultsIn(path, text, SUBJECT);
}
