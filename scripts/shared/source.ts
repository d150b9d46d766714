import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, relative, sep } from 'node:path';

/** A source file, as the tidiness checks see it. */
export interface SourceFile {
  /** From the project's root, with slashes: `src/kernel/time.ts`. */
  readonly path: string;
  readonly text: string;
  /** The text with comments blanked out; everything else stays where it is. */
  readonly uncommented: string;
  /** The text with comments and the contents of strings blanked out. */
  readonly code: string;
}

export const ROOT = normalize(join(import.meta.dirname, '..', '..'));

/** Most rules need only one of the blanked texts, so each is made when it is first read. */
export function sourceFile(path: string, text: string): SourceFile {
  let uncommented: string | undefined;
  let code: string | undefined;
  return {
    path,
    text,
    get uncommented() {
      uncommented ??= blanked(text, false);
      return uncommented;
    },
    get code() {
      code ??= blanked(text, true);
      return code;
    },
  };
}

/** All TypeScript files of some top-level folders. */
export function sourceFiles(...folders: string[]): SourceFile[] {
  return pathsUnder(...folders)
    .filter((path) => path.endsWith('.ts'))
    .map((path) => sourceFile(path, readFileSync(join(ROOT, path), 'utf8')));
}

export function pathsUnder(...folders: string[]): string[] {
  return folders.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => relative(ROOT, join(entry.parentPath, entry.name)).split(sep).join('/'))
      .sort(),
  );
}

const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//;
const STRING = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/;
/** A slash starts a regular expression unless it follows an operand. */
const NO_OPERAND = /(?<=(?:[(,=:[&|?{};+]|(?<![\w)\]])!|\breturn|=>)\s*)/;
const PATTERN = /\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[])+\/[a-z]*/;
const BRACE = /`|\$\{|[{}]/;
const TOKEN = new RegExp(
  `${COMMENT.source}|${STRING.source}|(?=/)${NO_OPERAND.source}${PATTERN.source}|${BRACE.source}`,
  'g',
);

/** Blanks out comments, and optionally strings. Code inside template literals stays. */
function blanked(text: string, strings: boolean): string {
  const parts: string[] = [];
  const nesting: ('{' | '`')[] = [];
  for (let at = 0; at < text.length;) {
    if (nesting.at(-1) === '`') {
      const end = endOfTemplateText(text, at);
      parts.push(strings ? blanks(text.slice(at, end)) : text.slice(at, end));
      at = end;
    }
    TOKEN.lastIndex = at;
    const { 0: token, index } = TOKEN.exec(text) ?? { 0: '', index: text.length };
    const isComment = token.startsWith('//') || token.startsWith('/*');
    const isLiteral = token.length > 1 && /^['"/]/.test(token);
    parts.push(text.slice(at, index), isComment || (isLiteral && strings) ? blanks(token) : token);
    nest(nesting, token);
    at = index + token.length;
  }
  return parts.join('');
}

function nest(nesting: ('{' | '`')[], token: string): void {
  if (token === '`') {
    if (nesting.at(-1) === '`') nesting.pop();
    else nesting.push('`');
  } else if (token === '{' || token === '${') nesting.push('{');
  else if (token === '}') nesting.pop();
}

/** Up to the closing backtick or the next `${`. */
function endOfTemplateText(text: string, from: number): number {
  let at = from;
  while (at < text.length && text[at] !== '`' && !text.startsWith('${', at)) {
    at += text[at] === '\\' ? 2 : 1;
  }
  return at;
}

function blanks(text: string): string {
  return text.replace(/[^\n]+/g, (line) => ' '.repeat(line.length));
}

/** What a file imports: modules as written, files of the project as paths from the root. */
export function importsOf(file: SourceFile): string[] {
  const pattern = /(?:\b(?:from|import)\s+(?=')|\bimport\(\s*|\bnew URL\(\s*)(['`])([^'`\n]+)\1/g;
  return [...file.uncommented.matchAll(pattern)].map(([, , written]) => {
    const target = written!.replace(/\$\{\w+\}$/, 'ts'); // a worker's file: .js once it is built
    if (!target.startsWith('.')) return target;
    return normalize(join(dirname(file.path), target))
      .split(sep)
      .join('/');
  });
}

export interface FunctionLength {
  readonly name: string;
  readonly line: number;
  readonly lines: number;
}

const CONTROL = /^(?:\} )?(?:if|for|while|switch|catch|else|do|try|finally|class|with)\b/;

/**
 * Finds the functions of a formatted file: a header that ends in `{`, up to the next closing brace
 * with the same indentation. `describe` blocks do not count as functions.
 */
export function functionsOf(file: SourceFile): FunctionLength[] {
  const lines = file.code.split('\n');
  const texts = file.text.split('\n');
  const found: FunctionLength[] = [];
  lines.forEach((line, last) => {
    if (!/[^\s]\s*\{$/.test(line) || !isHead(line)) return;
    const first = /^\s*\)/.test(line) ? openingOf(lines, last) : last;
    const head = lines[first]!.trim();
    const isArrow = line.trimEnd().endsWith('=> {');
    if (/^describe\b/.test(head) || (!isArrow && CONTROL.test(head))) return;
    const end = lines.findIndex(
      (l, i) => i > last && indent(l) === indent(line) && /^\s*\}/.test(l),
    );
    const name = texts[first]!.trim();
    if (end > 0) found.push({ name, line: first + 1, lines: end - first + 1 });
  });
  return found;
}

function isHead(line: string): boolean {
  const text = line.trim();
  return text.endsWith('=> {') || (/\)(?:: .*)? \{$/.test(text) && !CONTROL.test(text));
}

function openingOf(lines: readonly string[], last: number): number {
  let first = last - 1;
  while (first > 0 && (lines[first] === '' || indent(lines[first]!) > indent(lines[last]!)))
    first--;
  return first;
}

function indent(line: string): number {
  return line.length - line.trimStart().length;
}

export function lineOf(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
