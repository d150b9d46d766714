/** Reads the files, commands and output of a page. README.md gives the conventions. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { storedPages } from '../reference/folder.ts';
import { ROOT } from '../shared/source.ts';

export interface Block {
  readonly kind: string;
  /** The words after the language on the opening fence. */
  readonly options: string;
  readonly body: string;
  /** The offset of the body in the page. */
  readonly start: number;
}

interface Edit {
  readonly file: string;
  readonly yaml: string;
}

export interface Command {
  readonly line: string;
  readonly status: number;
  /** The fragments that the reader merges into files just before this command. */
  readonly edits: readonly Edit[];
  /** The blocks that show its output. */
  readonly outputs: Block[];
}

/** The names of the guides, such as `tutorial`. */
export const GUIDES = readdirSync(join(ROOT, 'docs'))
  .filter((file) => file.endsWith('.md'))
  .map((file) => file.slice(0, -'.md'.length));

/** The written pages of the reference, such as `reference/hunts`. */
export const REFERENCE_PAGES = [...storedPages('written').keys()].map(
  (file) => `reference/${file.slice(0, -'.md'.length)}`,
);

/** The pages whose examples are tested. */
export const PAGES = [...GUIDES, ...REFERENCE_PAGES];

export const pathOf = (guide: string): string => join(ROOT, 'docs', `${guide}.md`);
export const textOf = (guide: string): string => readFileSync(pathOf(guide), 'utf8');

/** Returns the fenced blocks, except those marked `skip`. */
export function blocksOf(text: string): Block[] {
  return [...text.matchAll(/^```(\w+) *(.*)\n([\s\S]*?)^```/dgm)]
    .map((found) => {
      const [, kind, options, body] = found;
      return { kind, options, body, start: found.indices[3][0] };
    })
    .filter(({ options }) => options !== 'skip');
}

export function fileNameOf({ kind, options, body }: Block): string | undefined {
  if (kind === 'text') return undefined;
  return (/^file=(\S+)$/.exec(options) ?? /^(?:#|--|\/\/) (\S+\.\w+)\n/.exec(body))?.[1];
}

/** Creates a folder under `parent` with the page's files. Blocks of one name are concatenated. */
export function folderFor(text: string, parent: string): string {
  const folder = mkdtempSync(join(parent, 'page-'));
  for (const block of blocksOf(text)) {
    const name = fileNameOf(block);
    if (name === undefined) continue;
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), block.body, { flag: 'a' });
  }
  return folder;
}

const isMap = (value: unknown): value is Record<string, unknown> => value?.constructor === Object;

/** Merges maps key by key. Any other value replaces the old one. */
export function merged(base: unknown, added: unknown): unknown {
  if (!isMap(base) || !isMap(added)) return added;
  const entries = Object.entries(added).map(([key, value]) => [key, merged(base[key], value)]);
  return { ...base, ...Object.fromEntries(entries) };
}

export function commandsOf(text: string): Command[] {
  const commands: Command[] = [];
  const pending: Edit[] = [];
  for (const block of blocksOf(text)) {
    const file = /^into=(\S+)$/.exec(block.options)?.[1];
    if (file) pending.push({ file, yaml: block.body });
    if (block.kind === 'text') commands.at(-1)?.outputs.push(block);
    if (block.kind !== 'sh') continue;
    for (const line of block.body.replaceAll('\\\n', '').split('\n')) {
      if (!/^(?:pgherd|node|cat) /.test(line)) continue;
      const status = Number(/# exits (\d+)$/.exec(line)?.[1] ?? 0);
      commands.push({ line, status, edits: pending.splice(0), outputs: [] });
    }
  }
  return commands;
}
