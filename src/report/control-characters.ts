/** Keeps text from a scenario, a dump or a server from controlling the terminal. */

/**
 * Control characters other than tab and line endings, and the characters that reorder
 * bidirectional text.
 */
const CONTROL = /(?![\t\n]|\r\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** Writes control characters as `\u001b`, which means the same inside a JSON or YAML string. */
export function escapeControls(text: string): string {
  return text.replace(CONTROL, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Copies plain data with control characters escaped in every string. Keys stay as they are. */
export function withEscapedControls<Value>(value: Value): Value {
  if (typeof value === 'string') return escapeControls(value) as Value;
  if (Array.isArray(value)) return value.map(withEscapedControls) as Value;
  if (typeof value !== 'object' || value === null || value.constructor !== Object) return value;
  const entries = Object.entries(value).map(([key, each]) => [key, withEscapedControls(each)]);
  return Object.fromEntries(entries) as Value;
}
