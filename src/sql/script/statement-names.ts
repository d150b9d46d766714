/** Statement names: a comment line `-- name: NAME` directly above a statement, as sqlc has it. */

const NAME_LINE = /^[ \t]*--[ \t]*name:[ \t]*([\w-]+)[ \t]*\r?$/;

export function nameComment(name: string): string {
  return `-- name: ${name}`;
}

/** Returns the name of the statement that starts at `offset` of a script; null if it has none. */
export function nameAbove(script: string, offset: number): string | null {
  const end = script.lastIndexOf('\n', offset);
  if (end < 0 || script.slice(end, offset).trim() !== '') return null;
  const start = end === 0 ? 0 : script.lastIndexOf('\n', end - 1) + 1;
  return NAME_LINE.exec(script.slice(start, end))?.[1] ?? null;
}

/** Returns all names in a script. */
export function statementNames(script: string): string[] {
  return script.split('\n').flatMap((line) => NAME_LINE.exec(line)?.[1] ?? []);
}
