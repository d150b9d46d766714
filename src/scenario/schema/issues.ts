import type { z } from 'zod';
import { type Finding, IS_MISSING, type Path } from '../problem.ts';
import { nearest } from '../suggest.ts';
import { unknownKey, type Written } from './unknown-keys.ts';
import { type IssueHints, splitCandidates } from './values.ts';
import type { Vocabulary } from './vocabulary.ts';

/**
 * Translates schema validation issues into messages in the scenario language's terms. With `known`,
 * they also suggest keys by their meaning and their place.
 */
export function findingsOf(
  issues: readonly z.core.$ZodIssue[],
  base: Path = [],
  known?: Vocabulary,
): Finding[] {
  return issues.flatMap((issue) => findings(issue, base, known));
}

function findings(issue: z.core.$ZodIssue, base: Path, known?: Vocabulary): Finding[] {
  const path = [...base, ...(issue.path as (string | number)[])];
  const unmapped = known && expectsMap(issue) ? insteadOfMap(issue, path, known) : undefined;
  if (unmapped) return [unmapped];
  switch (issue.code) {
    case 'unrecognized_keys':
      return issue.keys.map((key) =>
        unknownKey(path, key, issue.message, known, known && writtenAs(issue.input?.[key], known)),
      );
    case 'invalid_union':
      return unionFindings(issue, path, known);
    case 'invalid_key':
      return [{ path, why: issue.issues[0]?.message ?? issue.message, atKey: true }];
    case 'custom':
      return [customFinding(path, issue)];
    default:
      return [{ path, ...plainFinding(issue) }];
  }
}

/** Lets a hint try `value` at other keys, each in a document that holds nothing else. */
function writtenAs(value: unknown, { schema }: Vocabulary): Written {
  const objection = (dotted: string): string | undefined => {
    const path = dotted
      .split('.')
      .flatMap((step): Path => (step.endsWith('[]') ? [step.slice(0, -2), 0] : [step]))
      .map((step) => (step === 'NAME' ? 'any' : step));
    const document = path.reduceRight<unknown>(
      (inner, step) => (typeof step === 'number' ? [inner] : { [step]: inner }),
      value,
    );
    const issues = schema.safeParse(document, { reportInput: true }).error?.issues ?? [];
    // Errors inside a map or a list have their own messages once the key is right.
    const own = findingsOf(issues).find((each) => each.path.join('.') === path.join('.'));
    return own?.why;
  };
  return { value, objection };
}

/** Whether the value is not a map, although a map is one of its forms. */
function expectsMap(issue: z.core.$ZodIssue): boolean {
  if (issue.code === 'invalid_union')
    return issue.errors.flat().some((each) => each.path.length === 0 && expectsMap(each));
  return issue.code === 'invalid_type' && ['object', 'record'].includes(issue.expected);
}

const ON: readonly unknown[] = [true, 'on', 'yes', 'true', 'enabled'];
const OFF: readonly unknown[] = [false, 'off', 'no', 'false', 'disabled', 'none'];

/** Explains a section that is written as a switch, and a key whose entry lacks its name. */
function insteadOfMap(issue: z.core.$ZodIssue, path: Path, known: Vocabulary): Finding | undefined {
  const [parent, key] = [path.slice(0, -1), String(path.at(-1))];
  if (path.length === 1 && ON.includes(issue.input)) {
    const isNamed = issue.code === 'invalid_type' && issue.expected === 'record';
    const form = isNamed ? `\`${key}: {NAME: {...}}\`` : `\`${key}: {}\` for the defaults`;
    return { path, why: `is turned on by a map of its settings; write ${form}` };
  }
  if (issue.code !== 'invalid_type' || issue.input === undefined) return undefined;
  if (path.length === 1 && OFF.includes(issue.input))
    return { path, why: 'must be a map; to go without the section, leave it out' };
  const meant = issue.input === null ? undefined : known.entryKey(parent, key);
  if (meant === undefined) return undefined;
  const example = `${parent.at(-1)}: {NAME: {${meant}: ...}}`;
  return { path, why: `belongs in an entry with a name, as in \`${example}\``, atKey: true };
}

function customFinding(path: Path, issue: z.core.$ZodIssueCustom): Finding {
  const hints = (issue.params ?? {}) as IssueHints;
  const candidates = hints.candidates ?? [];
  const suggestion =
    hints.nearest ??
    (typeof issue.input === 'string' ? nearest(issue.input, candidates) : undefined);
  const { offset, atKey } = hints;
  return { path, why: splitCandidates(issue.message).why, nearest: suggestion, offset, atKey };
}

/**
 * Reports the errors of the union member that was probably intended: the only one of the value's
 * type (map, string), or else the one with the deepest error.
 */
function unionFindings(
  issue: z.core.$ZodIssueInvalidUnion,
  path: Path,
  known?: Vocabulary,
): Finding[] {
  const forms = issue.errors.filter((errors) => !errors.some(isWrongKind));
  if (forms.length === 0) return [{ path, why: wrongKind(issue) }];
  const [best] = [...forms].sort((a, b) => score(a) - score(b));
  const found = findingsOf(best!, path, known);
  // A list of bare literals would hide the other forms, which the union's own message names.
  const isLiteral = best!.every((each) => each.path.length === 0 && isBareLiteral(each));
  if (!isLiteral || issue.message === 'Invalid input') return found;
  return found.map((each) => ({ ...each, why: wrongKind(issue) }));
}

function isBareLiteral({ code, message }: z.core.$ZodIssue): boolean {
  return code === 'invalid_value' && message.startsWith('Invalid');
}

/** Scores a union member. One with a mismatched discriminator is the least likely. */
function score(errors: readonly z.core.$ZodIssue[]): number {
  const otherKind = errors.some((each) => each.code === 'invalid_value' && each.path.length > 0);
  return errors.length + (otherKind ? 100 : 0);
}

function isWrongKind(issue: z.core.$ZodIssue): boolean {
  if (issue.path.length > 0) return false;
  if (issue.code === 'invalid_union') return issue.errors.every((each) => each.some(isWrongKind));
  const isNoWord = issue.code === 'invalid_value' && typeof issue.input === 'object';
  return isNoWord || issue.code === 'invalid_type';
}

function wrongKind(issue: z.core.$ZodIssueInvalidUnion): string {
  if (issue.input === undefined) return IS_MISSING;
  if (issue.message !== 'Invalid input') return splitCandidates(issue.message).why;
  const messages = issue.errors.flat().map((each) => splitCandidates(each.message).why);
  const shown = messages.find((message) => !message.startsWith('Invalid input'));
  if (shown !== undefined) return shown;
  const kinds = [...new Set(kindsOf(issue))];
  return kinds.length > 0
    ? `must be ${kinds.join(' or ')}`
    : 'does not match any form allowed here';
}

/** Returns the kinds of value that the members of a union accept. */
function kindsOf(issue: z.core.$ZodIssue): string[] {
  if (issue.code === 'invalid_union') return issue.errors.flat().flatMap(kindsOf);
  if (issue.code !== 'invalid_type') return [];
  const isSingle = ['string', 'number', 'boolean'].includes(issue.expected);
  return [isSingle ? 'a single value' : (KINDS[issue.expected] ?? issue.expected)];
}

function plainFinding(issue: z.core.$ZodIssue): Pick<Finding, 'why' | 'nearest'> {
  const { why, candidates } = splitCandidates(issue.message);
  if (issue.code === 'invalid_value') {
    const input = typeof issue.input === 'string' ? issue.input : '';
    const words = candidates.length > 0 ? candidates : issue.values.map(String);
    const shown = why.startsWith('Invalid') ? `is not one of ${words.join(', ')}` : why;
    return { why: shown, nearest: nearest(input, words) };
  }
  if (issue.code === 'invalid_type') return { why: typeMessage(issue, why) };
  if (issue.code === 'too_small' && why.startsWith('Too small'))
    return { why: issue.origin === 'array' ? `needs at least ${issue.minimum} entries` : why };
  if (issue.code === 'too_big' && why.startsWith('Too big'))
    return { why: issue.origin === 'array' ? `can have at most ${issue.maximum} entries` : why };
  return { why };
}

const KINDS: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  array: 'a list',
  object: 'a map',
  record: 'a map',
  boolean: 'on or off',
};

function typeMessage(issue: z.core.$ZodIssueInvalidType, why: string): string {
  if (!why.startsWith('Invalid input')) return why;
  if (issue.input === undefined) return IS_MISSING;
  return `must be ${KINDS[issue.expected] ?? `of type ${issue.expected}`}`;
}
