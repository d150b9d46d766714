/** Names the fields of a resolved scenario, compares them, and records which of them are read. */
import type { Scenario } from '../../../src/scenario/model.ts';
import type { Bundle } from './bundle.ts';

/** The modules in which a read changes no figure: cache keys, reports, diagnoses and warnings. */
const IDLE = new RegExp(
  '^$|text-of|pilot-memory|^src/report|diagnosis|causes|warnings|assum|/lint/|' +
    'confidence|refusals',
);
/** The modules that no run executes after loading. */
const OUTSIDE_RUNS =
  /^src\/(scenario\/(resolve|schema|expand)|studies|import)|\/(failures|wiring)\//;
/** A name after a dot or in brackets, or a pattern that destructures. */
const ACCESS = /\.(\w+)|\["([\w -]+)"\]|\{([^{};]*)\}\s*(?:= |of |(?:,[^;\n]*)?\)\s*(?:\{|=>))/g;

const isRecord = (node) => node?.constructor === Object;
const entriesOf = (node) => (node instanceof Map ? [...node] : Object.entries(node));

/** Whether a value is a record, or a list or map that holds records. */
function isBranch(node: unknown): boolean {
  if (isRecord(node)) return true;
  const isCollection = node instanceof Map || Array.isArray(node);
  return isCollection && entriesOf(node).some(([, child]) => isBranch(child));
}

function textOf(value: unknown): string {
  return JSON.stringify(value, (_, each) => {
    if (each instanceof Map || each instanceof Set) return [...each];
    return typeof each === 'bigint' ? String(each) : each;
  });
}

/** Returns the names that the code of a run mentions, whether or not a given run gets there. */
export function namesInModel({ lines }: Bundle): Set<string> {
  const model = lines.filter(({ module }) => !IDLE.test(module) && !OUTSIDE_RUNS.test(module));
  const accesses = model
    .map(({ text }) => text)
    .join('\n')
    .matchAll(ACCESS);
  return new Set(accesses.flatMap(([, a, b, pattern]) => pattern?.match(/[\w-]+/g) ?? [a ?? b]));
}

/** A field is named by its path, such as `.hosts.*.machine.cores`. */
export class Fields {
  /** The fields that the model has read in any run so far. */
  readonly read = new Set<string>();
  private readonly bundle: Bundle;
  private readonly entry: string | undefined;

  /** All entries of a map or a list share the name `*`, except for `entry`. */
  constructor(bundle: Bundle, entry?: string) {
    this.bundle = bundle;
    this.entry = entry;
  }

  /** Returns the fields in which two scenarios differ, apart from their gaps and their text. */
  differing(one: Scenario, other: Scenario): string[] {
    const compare = (a, b, path: string, field: string): string[] => {
      if (a === b || path === '.other' || path === '.gaps') return [];
      if (!isBranch(a) || !isBranch(b) || a.kind !== b.kind)
        return textOf(a) === textOf(b) ? [] : [field];
      const [left, right] = [a, b].map((each) => new Map(entriesOf(each)));
      return [...new Set([...left.keys(), ...right.keys()])].flatMap((key) => {
        const at = this.below(path, a, key);
        return compare(left.get(key), right.get(key), at, isRecord(a) ? at : field);
      });
    };
    return [...new Set(compare(one, other, '', ''))];
  }

  /** Returns a copy of a scenario whose getters add to `read`. Shared objects stay shared. */
  recording(scenario: Scenario): Scenario {
    const paths = new Map<object, Set<string>>();
    const visit = (node, path: string): void => {
      if (!isBranch(node)) return;
      paths.getOrInsert(node, new Set()).add(path);
      for (const [key, child] of entriesOf(node)) visit(child, this.below(path, node, key));
    };
    visit(scenario, '');

    const copies = new Map();
    const copy = (node) => (paths.has(node) ? copies.getOrInsertComputed(node, copyOnce) : node);
    const copyOnce = (node) => {
      if (node instanceof Map) return new Map([...node].map(([key, child]) => [key, copy(child)]));
      if (Array.isArray(node)) return node.map(copy);
      const fields = entriesOf(node).map(([key, child]) => {
        const names = [...paths.get(node)].map((path) => this.below(path, node, key));
        return [key, this.recorder(key, copy(child), names)];
      });
      return Object.defineProperties({}, Object.fromEntries(fields));
    };
    return copy(scenario);
  }

  private below(path: string, node, key): string {
    if (!isRecord(node)) return `${path}.${key === this.entry ? key : '*'}`;
    return node.kind ? `${path}.${node.kind}:${key}` : `${path}.${key}`;
  }

  private recorder(key: string, value: unknown, names: readonly string[]): PropertyDescriptor {
    let isKnown = names.every((name) => this.read.has(name));
    const get = () => {
      if (!isKnown && !IDLE.test(this.callerOf(get))) {
        isKnown = true;
        for (const name of names) this.read.add(name);
      }
      return value;
    };
    const usual = { enumerable: true, configurable: true };
    function set(this: object, changed: unknown) {
      Object.defineProperty(this, key, { ...usual, value: changed, writable: true });
    }
    return { ...usual, get: Object.assign(get, { isRecording: true }), set };
  }

  /** Returns the module that called a getter; empty if that only serializes the scenario. */
  private callerOf(getter: () => unknown): string {
    const { prepareStackTrace, stackTraceLimit } = Error;
    Object.assign(Error, { prepareStackTrace: (_, frames) => frames, stackTraceLimit: 2 });
    const holder: { stack?: NodeJS.CallSite[] } = {};
    Error.captureStackTrace(holder, getter);
    const [caller, outer] = holder.stack;
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
    if (/stringify|structuredClone/.test(caller.getFunctionName())) return '';
    const frame = caller.getLineNumber() ? caller : outer;
    const { url, lines } = this.bundle;
    return frame?.getFileName() === url ? (lines[frame.getLineNumber() - 1]?.module ?? '') : '';
  }
}
