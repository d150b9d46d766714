/** Returns the command that reproduces a single run. */
export function replayCommand(
  file: string,
  variant: string,
  seed: number,
  options: { set?: string[] },
): { command: string; variant: string; seed: number } {
  const words = ['pgherd', 'run', file, '--variant', variant, '--seed', String(seed)];
  for (const setting of options.set ?? []) words.push('--set', setting);
  return { command: commandLine(words), variant, seed };
}

/** Joins arguments into a shell command. */
export function commandLine(words: readonly string[]): string {
  return words.map(quoted).join(' ');
}

/** Quotes an argument for a POSIX shell if necessary. */
function quoted(word: string): string {
  return /^[\w./=,:@%+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
