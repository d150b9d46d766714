import type { Draft } from './draft.ts';

/** An input file, decoded, without a byte order mark and with `\n` line ends. */
export interface SourceFile {
  /** The path as the user typed it, for messages and notes. */
  readonly name: string;
  readonly text: string;
  /** For a log, of which `text` is only the start: all of it, in UTF-8. Call it once. */
  bytes?(): AsyncIterable<Uint8Array>;
  /** The folder that the user gave, if the file was found in it. */
  readonly folder?: string;
  /** Reads a file that this one includes; null if it cannot be read. */
  readOther?(path: string): SourceFile | null;
  /** Returns the names in a folder that this file refers to; null if it cannot be listed. */
  listOther?(path: string): string[] | null;
}

/** Recognizes one kind of file. Readers are listed in `readers.ts`. */
export interface Reader {
  /** The kind of file, for messages: `patroni.yml`, `a SQL dump`. */
  readonly kind: string;
  /** Whether the file is of this kind, judged by its content if it has any. Never throws. */
  recognizes(file: SourceFile): boolean;
  /** Set if a damaged file of this kind stops the import, instead of being skipped. */
  readonly isEssential?: true;
}

/** Where a file states a fact. */
export interface Place {
  /** The name of the file. */
  readonly source: string;
  /** The line on which the fact begins, from 1; absent if the fact is about the whole file. */
  readonly line?: number;
}

/** Reads a file that describes the cluster. */
export interface FactReader<Fact extends Place = Place> extends Reader {
  /** Returns what the file states, whatever other files say. Throws `ImportError` on bad input. */
  read(file: SourceFile): readonly Fact[];
}

/** Reads a file that describes the workload. */
export interface WorkloadReader extends Reader {
  /** Adds a file to the draft's workload. Throws `ImportError` on bad input. */
  read(file: SourceFile, draft: Draft): void;
}

/** Whether a source is a pipe, whose name says nothing about its content. */
export function isPipe({ name }: SourceFile): boolean {
  return /^(?:standard input$|\/dev\/|\/proc\/)/.test(name);
}

/** Bad input. The command prints the message, writes nothing and exits with status 2. */
export class ImportError extends Error {
  /** The file or other source that it is about. */
  readonly source: string;
  /** The given files that cannot be used. These may include the source, or be merged into it. */
  files: readonly string[];
  readonly why: string;
  readonly line: number | undefined;

  /** `why` gives the cause and the fix; `line` and `column` count from 1. */
  constructor(source: string, why: string, at?: { line: number; column?: number }) {
    super(`${source}${at === undefined ? '' : `:${at.line}:${at.column ?? 1}`}: ${why}`);
    this.name = 'ImportError';
    this.source = source;
    this.files = [source];
    this.why = why;
    this.line = at?.line;
  }
}

/** Returns the result of `work`, and attributes any `ImportError` of it to `files`. */
export function attributedTo<Result>(files: readonly string[], work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (error instanceof ImportError) error.files = files;
    throw error;
  }
}

/** The line and column, both from 1, of a UTF-16 offset into a text. */
export function positionAt(text: string, offset: number): { line: number; column: number } {
  let line = 1;
  let start = 0;
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) {
    line += 1;
    start = at + 1;
  }
  return { line, column: offset - start + 1 };
}
