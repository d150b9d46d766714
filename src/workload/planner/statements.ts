/**
 * The statements of a script as Postgres gets them: the text with `$1`, `$2` ... in place of
 * variables, and the way back from a place in it to the place in the script.
 */
import { constantOf, type Expression, type Names } from '../sql/expression.ts';
import type { Token, Tokens } from '../sql/lexer.ts';
import { Refusal } from '../sql/problem.ts';
import { quotedVariables, type Replacement } from './quoted-variables.ts';

/** A statement that Postgres plans. */
export interface PlannedStatement {
  readonly sql: string;
  /** What its parameters are, `$1` first. */
  readonly parameters: readonly Expression[];
  /** The highest `$n` that the script itself has; variables are numbered after it. */
  readonly open?: number;
  readonly tokens: readonly Token[];
  /** Where it begins in the script. */
  readonly offset: number;
  readonly shifts: readonly Shift[];
  /** Of a DECLARE: it is planned for its first rows, and without parallel workers. */
  readonly isCursor?: true;
}

/** From this place of the statement on, so much further in the script than in the statement. */
interface Shift {
  readonly from: number;
  readonly by: number;
}

/** Takes a statement's tokens; the same variable is the same parameter. */
export function plannedStatement(tokens: Tokens, text: string, names: Names): PlannedStatement {
  const taken: Token[] = [];
  while (!tokens.isAtEnd) taken.push(tokens.take());
  const start = taken[0]!.offset;
  const last = taken.at(-1)!;
  const open = highestParameter(taken);
  const parameters: Expression[] = Array.from({ length: open }, () => constantOf(null));
  const numbers = new Map<string, number>();
  const shifts: Shift[] = [{ from: 0, by: start }];
  let sql = '';
  let copied = start;
  taken.forEach((token, at) => {
    const named = (value: string): Token => ({ ...token, kind: 'variable', value });
    const parameterOf = (name: string) => {
      const number = numbers.get(name) ?? parameters.push(names.variable(named(name)));
      numbers.set(name, number);
      return `$${number}`;
    };
    const replacement: Replacement | null =
      token.kind === 'variable'
        ? { offset: token.offset, sql: parameterOf(token.value) }
        : quotedVariables(token, taken[at - 1], parameterOf, (name) => isKnown(names, named(name)));
    if (replacement === null) return;
    if (replacement.isConstant) tokens.warn(token, 'is planned and run with 1 for its variables');
    sql += text.slice(copied, replacement.offset) + replacement.sql;
    copied = token.offset + token.text.length;
    shifts.push({ from: sql.length, by: copied - sql.length });
  });
  sql += text.slice(copied, last.offset + last.text.length);
  return { sql, parameters, tokens: taken, offset: start, shifts, ...(open > 0 && { open }) };
}

/** The wire protocol counts parameters in 16 bits. */
const MAX_PARAMETERS = 65_535;

function highestParameter(tokens: readonly Token[]): number {
  let highest = 0;
  tokens.forEach(({ text, offset }, i) => {
    const next = tokens[i + 1];
    if (text !== '$' || next?.kind !== 'integer' || next.offset !== offset + 1) return;
    const number = Number(next.text);
    if (number < 1 || number > MAX_PARAMETERS) {
      const why = `is not a parameter; they are numbered from $1 to $${MAX_PARAMETERS}`;
      throw new Refusal({ offset, text: `$${next.text}` }, why);
    }
    highest = Math.max(highest, number);
  });
  return highest;
}

function isKnown(names: Names, token: Token): boolean {
  try {
    names.variable(token);
    return true;
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
    return false;
  }
}

/** The place in the script of a place in the statement; -1: of its beginning. */
export function placeInScript({ shifts, offset }: PlannedStatement, place: number): number {
  if (place < 0) return offset;
  let by = offset;
  for (const shift of shifts) if (shift.from <= place) by = shift.by;
  return place + by;
}

/** The word that says what the statement does; of WITH the change that it makes, if any. */
export function leadingWord({ tokens }: PlannedStatement): string {
  const words = tokens.map(({ kind, value }) => (kind === 'name' ? value : ''));
  const [first = ''] = words;
  if (first !== 'with') return first;
  const isChange = (word: string, i: number) =>
    ['insert', 'update', 'delete', 'merge'].includes(word) &&
    (words[i - 1] === '' || i === 0 || !['for', 'key', 'do', 'on'].includes(words[i - 1]!));
  return words.find(isChange) ?? first;
}
