import type { z } from 'zod';
import type { Finding, Path } from '../problem.ts';
import { nearest } from '../suggest.ts';
import { type IssueHints, splitCandidates } from './values.ts';

/** Translates schema validation issues into messages in the scenario language's terms. */
export function findingsOf(issues: readonly z.core.$ZodIssue[], base: Path = []): Finding[] {
  return issues.flatMap((issue) => findings(issue, base));
}

function findings(issue: z.core.$ZodIssue, base: Path): Finding[] {
  const path = [...base, ...(issue.path as (string | number)[])];
  switch (issue.code) {
    case 'unrecognized_keys':
      return issue.keys.map((key) => unknownKey(path, key, issue.message));
    case 'invalid_union':
      return unionFindings(issue, path);
    case 'invalid_key':
      return [{ path, why: issue.issues[0]?.message ?? issue.message, atKey: true }];
    case 'custom':
      return [customFinding(path, issue)];
    default:
      return [{ path, ...plainFinding(issue) }];
  }
}

/** The most names to list when there is no close match. All top-level keys must fit. */
const MOST_LISTED = 70;

function unknownKey(path: Path, key: string, message: string): Finding {
  const { why, shown, candidates } = splitCandidates(message);
  // a variant changes paths under `set`
  const isPath = key.includes('.') && candidates.includes('set');
  const near = isPath ? `set: {${key}: ...}` : nearest(key, candidates);
  const listed = near === undefined && shown.length > 0 && shown.length <= MOST_LISTED;
  const there = listed ? `; expected one of ${shown.join(', ')}` : '';
  return { path: [...path, key], why: why + there, nearest: near, atKey: true };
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
function unionFindings(issue: z.core.$ZodIssueInvalidUnion, path: Path): Finding[] {
  const forms = issue.errors.filter((errors) => !errors.some(isWrongKind));
  if (forms.length === 0) return [{ path, why: wrongKind(issue) }];
  const [best] = [...forms].sort((a, b) => score(a) - score(b));
  return findingsOf(best!, path);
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
  if (issue.input === undefined) return 'is missing';
  if (issue.message !== 'Invalid input') return splitCandidates(issue.message).why;
  const messages = issue.errors.flat().map((each) => splitCandidates(each.message).why);
  const shown = messages.find((message) => !message.startsWith('Invalid input'));
  return shown ?? 'does not match any form allowed here';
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
  if (issue.input === undefined) return 'is missing';
  return `must be ${KINDS[issue.expected] ?? `of type ${issue.expected}`}`;
}
