import type { Problem } from '../problem.ts';
import { type ScenarioDocument, setValue } from './document.ts';
import { readYaml } from './yaml.ts';

/** A document after command-line overrides, or the problems with them. */
export type ChangedDocument =
  | { readonly ok: true; readonly document: ScenarioDocument }
  | { readonly ok: false; readonly problems: readonly Problem[] };

const OPTION = '--set';
const IMPLYING_FLAG = /^(--[a-z-]+) (.*)$/s;

/** Marks `path=value` as the effect of a flag such as `--slo`, where its problems are located. */
export function impliedBy(flag: string, option: string): string {
  return `${flag} ${option}`;
}

/** Applies `--set path=value` options in order. Values are YAML; null removes a key. */
export function applyOptions(
  document: ScenarioDocument,
  options: readonly string[],
): ChangedDocument {
  let changed = document;
  for (const option of options) {
    const result = applySet(changed, option);
    if (!result.ok) return result;
    changed = result.document;
  }
  return { ok: true, document: changed };
}

/** Applies one override. Problems are located as `--set:1:column`. */
export function applySet(document: ScenarioDocument, given: string): ChangedDocument {
  const [, flag, option = given] = IMPLYING_FLAG.exec(given) ?? [];
  const equals = option.indexOf('=');
  if (equals < 1) return refused(option, 1, 'must have the form path=value');
  const target = option.slice(0, equals).trim();
  const value = readYaml(option.slice(equals + 1), target);
  if (!value.ok) {
    const [first] = value.errors;
    return refused(option, equals + 2 + first!.offset, first!.why);
  }
  const origin = { kind: 'option' as const, name: flag ?? OPTION, column: flag ? 1 : equals + 2 };
  const result = setValue(document, target, value.source.value, origin);
  return result.ok ? result : refused(option, 1, result.why, result.nearest);
}

function refused(option: string, column: number, why: string, nearest?: string): ChangedDocument {
  const what = option.length > 80 ? `${option.slice(0, 80)}...` : option;
  const hint = nearest === undefined ? {} : { nearest };
  return { ok: false, problems: [{ file: OPTION, line: 1, column, what, why, ...hint }] };
}
