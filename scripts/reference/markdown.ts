/** Markdown for the reference pages. */
import type { Entry } from '../../src/report/reference/listing.ts';

export const code = (text: string): string => `\`${text}\``;

/** Escapes what Markdown would read as HTML, emphasis or strikethrough, outside code spans. */
export function prose(text: string): string {
  return text.replaceAll(/`[^`]*`|[*~]|<(?=\S)|(?<!\w)_/g, (found) =>
    found.length > 1 ? found : `\\${found}`,
  );
}

/** A table. Columns that are empty in every row are left out. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const isUsed = head.map((_, i) => rows.some((row) => row[i] !== ''));
  const line = (cells: readonly string[]) => {
    const used = cells.filter((_, i) => isUsed[i]);
    return `| ${used.map((cell) => prose(cell).replaceAll('|', '\\|')).join(' | ')} |`;
  };
  return [head, head.map(() => '---'), ...rows].map(line).join('\n');
}

export function entryTable(
  noun: string,
  columns: readonly string[],
  entries: readonly Entry[],
): string {
  const rows = entries.map(({ name, values, description }) => [code(name), ...values, description]);
  return table([noun, ...columns, 'Description'], rows);
}

/** A page of the reference. */
export interface Page {
  readonly file: string;
  readonly title: string;
  /** For the index. */
  readonly summary: string;
  /** Paragraphs, headings and tables. */
  readonly blocks: readonly string[];
}
