import { type SqlToken, scanSql } from '../../sql/parse/parser.ts';
import { isCredential } from '../secrets.ts';

const MASK = "'removed'";

/**
 * Returns a DDL statement without comments, and with string constants that look like credentials
 * replaced. Function bodies are cleaned in the same way. `onMasked` is called for each replacement.
 */
export function cleanDefinition(sql: string, onMasked: () => void): string {
  const scanned = scanSql(sql);
  if (!scanned.ok) return maskLines(sql, onMasked);
  let cleaned = '';
  let end = 0;
  let previous = '';
  for (const token of scanned.value) {
    cleaned += withoutComments(sql.slice(end, token.start));
    const before = cleaned.slice(-80);
    const isBody = /^(?:as|do)$/i.test(previous) || token.text.startsWith('$');
    const text = sql.slice(token.start, token.end);
    cleaned += token.kind === 'SCONST' ? cleanString(token, isBody, before, onMasked) : text;
    end = token.end;
    previous = text;
  }
  return cleaned + withoutComments(sql.slice(end));
}

function cleanString(
  { text }: SqlToken,
  isBody: boolean,
  before: string,
  onMasked: () => void,
): string {
  const quote = /^(?:\$[^$]*\$|[eE]?')/.exec(text)?.[0] ?? "'";
  const isDollar = quote.startsWith('$');
  const content = text.slice(quote.length, isDollar ? -quote.length : -1);
  if (isBody && isDollar && /\b(?:as|do|plpgsql)\s*$/i.test(before)) {
    return quote + cleanDefinition(content, onMasked) + quote;
  }
  if (isBody && quote === "'") {
    return `'${cleanDefinition(content.replaceAll("''", "'"), onMasked).replaceAll("'", "''")}'`;
  }
  // Dynamic SQL has its password one level of quotes down.
  if (!isCredential(content, before) && !/\bpassword\s+''?[^']/i.test(content)) return text;
  onMasked();
  return MASK;
}

/** The white space between two tokens, without the comments in it. */
function withoutComments(gap: string): string {
  if (gap.trim() === '') return gap;
  return gap.includes('\n') ? `\n${/[ \t]*$/.exec(gap)![0]}` : ' ';
}

/** For a body in a language that the SQL scanner cannot read: drops the suspicious lines. */
function maskLines(body: string, onMasked: () => void): string {
  return body.replace(/^.*$/gm, (line) => {
    if (!isCredential(line, '') && !/password|passwd|secret/i.test(line)) return line;
    onMasked();
    return '';
  });
}
