import { produce } from 'immer';
import type { Declared } from '../../measure/uncertainty/gaps.ts';
import type { OmissionCode } from '../../measure/warnings.ts';
import {
  Locator,
  lineStartsOf,
  position,
  type ScenarioDocument,
  startsWith,
} from '../document/document.ts';
import { locateWarning } from '../lint/warning-names.ts';
import {
  type Finding,
  type Path,
  type PlainCode,
  type Problem,
  pathText,
  type ScenarioWarning,
  type WarningFinding,
} from '../problem.ts';
import type { ResolveOptions } from '../resolve/context.ts';

export type Values = Readonly<Record<string, unknown>>;

/** The settings of a tool's own file that have no key, by the path of its section and by name. */
export type Unsimulated = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** Turns a finding into a problem with a file, a line and a column. */
export type Locate = (finding: Finding) => Problem;

/** A text, and a function that locates a finding by its offset in that text. */
export interface LocatedText {
  readonly text: string;
  readonly locate: Locate;
}

export function isMap(value: unknown): value is Values {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * A document's values while files are inlined and pasted configuration is moved to the scenario's
 * own keys. Remembers where each moved value was written.
 */
export class Expansion {
  value: Values;
  readonly problems: Problem[] = [];
  readonly options: ResolveOptions;
  readonly unsimulated = new Map<string, ReadonlyMap<string, string>>();
  private readonly found: ScenarioWarning[] = [];
  private readonly document: ScenarioDocument;
  private locator: Locator | undefined;
  private readonly origins: { readonly path: Path; readonly locate: Locate }[] = [];

  constructor(document: ScenarioDocument, options: ResolveOptions) {
    this.document = document;
    this.value = document.value;
    this.options = options;
  }

  get warnings(): readonly ScenarioWarning[] {
    return this.found;
  }

  /** The file's own values, before any change. */
  get written(): Values {
    return this.document.source.value as Values;
  }

  /** Returns the offset of a key in the file's text; null if only a change has added the key. */
  writtenOffset(path: Path): number | null {
    const { source } = this.document;
    return source.has(path) ? source.offsetOf({ path, atKey: true }) : null;
  }

  /** The paths that a variant, a sweep point or `--set` has changed. */
  get changedPaths(): Path[] {
    return this.document.changes.map(({ path }) => path);
  }

  isChanged(path: Path): boolean {
    return this.changedPaths.some((each) => startsWith(path, each));
  }

  /**
   * Whether the latest change of a path is that of `--set`, and not of a variant or sweep point.
   */
  isChangedByOption(path: Path): boolean {
    const change = this.document.changes.findLast((each) => startsWith(path, each.path));
    return change?.origin.kind === 'option';
  }

  /** Locates a finding about the expanded values. */
  readonly locate: Locate = (finding) => this.locateBefore(this.origins.length, finding);

  private locateBefore(count: number, finding: Finding): Problem {
    const origin = this.origins.findLast(
      ({ path }, i) => i < count && startsWith(finding.path, path),
    );
    if (origin !== undefined) return origin.locate(finding);
    this.locator ??= new Locator(this.document);
    return this.locator.problem(finding);
  }

  /** Locates findings about `to` and its parts where the value now at `from` was written. */
  originAt(from: Path, to: Path = from): Locate {
    const count = this.origins.length;
    return (finding) =>
      this.locateBefore(count, { ...finding, path: [...from, ...finding.path.slice(to.length)] });
  }

  get(path: Path): unknown {
    let node: unknown = this.value;
    for (const step of path)
      node = isMap(node) && Object.hasOwn(node, step) ? node[step] : undefined;
    return node;
  }

  /** The entries of the map at a path; none if it is not a map. */
  entries(path: Path): [string, unknown][] {
    const node = this.get(path);
    return isMap(node) ? Object.entries(node) : [];
  }

  /** Sets a value, or removes it if undefined. Creates the maps above it if they are missing. */
  set(path: Path, value: unknown): void {
    this.value = produce(this.value, (draft: Record<string, unknown>) => {
      let node = draft;
      for (const step of path.slice(0, -1)) {
        if (value !== undefined) node[step] ??= {};
        if (!isMap(node[step])) return;
        node = node[step] as Record<string, unknown>;
      }
      if (value === undefined) delete node[path.at(-1)!];
      else node[path.at(-1)!] = value;
    });
  }

  /** Records where the value at a path was written. */
  setOrigin(path: Path, locate: Locate): void {
    this.origins.push({ path, locate });
  }

  /** Moves a value. A value that is already at `to` takes precedence. */
  move(from: Path, to: Path): void {
    if (this.get(to) === undefined) {
      this.set(to, this.get(from));
      this.setOrigin(to, this.originAt(from, to));
    }
    this.set(from, undefined);
  }

  problem(path: Path, why: string, more: Partial<Finding> = {}): void {
    this.problems.push(this.locate({ path, why, ...more }));
  }

  warning(code: PlainCode, path: Path, why: string, more: Partial<Finding> = {}): void {
    this.warnAt(this.locate, { code, path, why, ...more });
  }

  /** Records a warning that something is skipped or ignored, with the gap that this leaves. */
  omission(
    code: OmissionCode,
    gap: Declared,
    path: Path,
    why: string,
    more: Partial<Finding> = {},
  ): void {
    this.warnAt(this.locate, { code, gap, path, why, ...more });
  }

  /** Records a warning about a text that has its own locations, such as a pasted file. */
  warnAt(locate: Locate, finding: WarningFinding): void {
    this.found.push(locateWarning(locate, finding));
  }

  /** Reads the file whose name is at a path; reports a problem and returns null if that fails. */
  readFile(path: Path): LocatedText | null {
    const name = this.get(path);
    const { readFile } = this.options;
    if (typeof name !== 'string' || name.trim() === '')
      this.problem(path, 'must be the path of a file, relative to the scenario');
    else if (readFile === undefined)
      this.problem(path, 'names a file; pass the readFile option, or write its text in place');
    else {
      const read = readFile(name);
      if (read.ok) return locatedText(read.path ?? name, read.text);
      this.problem(path, read.why);
    }
    return null;
  }
}

/** Locates findings by their offset in the text of a file. */
export function locatedText(file: string, text: string): LocatedText {
  let lineStarts: readonly number[] | undefined;
  const locate: Locate = ({ path, what = pathText(path), why, nearest, offset = 0 }) => {
    lineStarts ??= lineStartsOf(text);
    const hint = nearest === undefined ? {} : { nearest };
    return { file, ...position(lineStarts, Math.min(offset, text.length)), what, why, ...hint };
  };
  return { text, locate };
}
