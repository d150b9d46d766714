/** Finds the small mistakes that a file admits, draws among them, and puts them behind a switch. */
import { createHash } from 'node:crypto';
import { dirname, relative } from 'node:path';
import { Instrumenter } from '@stryker-mutator/instrumenter';

/** The names of Stryker's mutators that change one operator, condition, method or pattern. */
const SMALL = [
  ...['ArithmeticOperator', 'AssignmentOperator', 'BooleanLiteral', 'ConditionalExpression'],
  ...['EqualityOperator', 'LogicalOperator', 'MethodExpression', 'Regex', 'UnaryOperator'],
  'UpdateOperator',
];

/** These change a message, or remove so much that the type check or any test would notice. */
const OTHERS = [
  ...['ArrayDeclaration', 'ArrowFunction', 'BlockStatement', 'ObjectLiteral', 'OptionalChaining'],
  'StringLiteral',
];

/** The kinds of syntax whose contents only compose a message. */
const MESSAGES = ['TemplateLiteral', 'ThrowStatement'];

/** The IDs of the mistakes that are active in a process, separated by commas. */
export const PLANTED_VARIABLE = 'PGHERD_MUTANTS';
/** The file to which a process appends the ID of an active mistake when it first executes it. */
export const REACHED_VARIABLE = 'PGHERD_MUTANTS_REACHED';

export const SWITCH_PATH = 'src/mutant-switch.ts';
/** The text of that module. It imports nothing, because it is also bundled for browsers. */
export const SWITCH_TEXT = `const env = globalThis.process?.env ?? {};
const planted = new Set(env.${PLANTED_VARIABLE}?.split(','));
const reached = new Set();
export function isPlanted(id) {
  if (!planted.has(id)) return false;
  if (reached.has(id)) return true;
  reached.add(id);
  process.getBuiltinModule('node:fs').appendFileSync(env.${REACHED_VARIABLE}, id + '\\n');
  return true;
}
`;

/** Lines and columns count from 0. */
interface Position {
  readonly line: number;
  readonly column: number;
}

export interface Mistake {
  /** Depends only on the place and the change. */
  readonly id: string;
  readonly path: string;
  readonly location: { readonly start: Position; readonly end: Position };
  readonly original: string;
  readonly replacement: string;
}

const ignore = () => {};
const instrumenter = new Instrumenter({ debug: ignore, info: ignore, isDebugEnabled: ignore });

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');

const idOf = (path: string, { location: { start, end }, replacement }): string =>
  hashOf([path, start.line, start.column, end.line, end.column, replacement].join()).slice(0, 10);

/** Returns every small mistake of a TypeScript file, outside its types and messages. */
export async function mistakesOf(path: string, text: string): Promise<Mistake[]> {
  const messages: [from: number, to: number][] = [];
  const shouldIgnore = ({ node }) => {
    if (MESSAGES.includes(node.type)) messages.push([node.start, node.end]);
  };
  // Stryker lists an excluded mutation without placing it, which is much faster.
  const { mutants } = await instrumenter.instrument([{ name: path, content: text, mutate: true }], {
    plugins: null,
    excludedMutations: [...SMALL, ...OTHERS],
    ignorers: [{ shouldIgnore }],
  });

  const lineStarts = [0, ...[...text.matchAll(/\n/g)].map(({ index }) => index + 1)];
  const offsetOf = ({ line, column }: Position) => lineStarts[line]! + column;
  return mutants.flatMap((mutant) => {
    const { location, replacement, mutatorName } = mutant;
    const [start, end] = [offsetOf(location.start), offsetOf(location.end)];
    const isInMessage = messages.some(([from, to]) => from < start && end <= to);
    if (isInMessage || !SMALL.includes(mutatorName)) return [];
    const original = text.slice(start, end);
    return [{ id: idOf(path, mutant), path, location, original, replacement }];
  });
}

/** Returns the mistakes in a uniformly random order, which only the seed and the IDs decide. */
export function shuffled(mistakes: readonly Mistake[], seed: string): Mistake[] {
  const byKey = new Map(mistakes.map((each) => [hashOf(`${seed} ${each.id}`), each]));
  return [...byKey.keys()].sort().map((key) => byKey.get(key)!);
}

/** Returns the text of a file in which each of its `mistakes` can be switched on at run time. */
export async function withSwitches(text: string, mistakes: readonly Mistake[]): Promise<string> {
  const { path } = mistakes[0]!;
  const { files, mutants } = await instrumenter.instrument(
    [{ name: path, content: text, mutate: mistakes.map(({ location }) => location) }],
    { plugins: null, excludedMutations: OTHERS, ignorers: [], noHeader: true },
  );

  // Stryker's own switch activates one mutant at a time, and has all those within the ranges.
  const missing = new Set(mistakes.map(({ id }) => id));
  const switched = files[0]!.content.replace(/\bstryMutAct_\w+\("(\d+)"\)/g, (_, number) => {
    const id = idOf(path, mutants[Number(number)]!);
    missing.delete(id);
    return mistakes.some((each) => each.id === id) ? `isPlanted('${id}')` : 'false';
  });
  if (missing.size > 0) throw new Error(`Stryker did not place ${[...missing]} in ${path}`);
  const head = `import { isPlanted } from './${relative(dirname(path), SWITCH_PATH)}';`;
  return `${head}\n${switched.replace(/\bstryCov_\w+\([^)]*\)/g, 'void 0')}`;
}
