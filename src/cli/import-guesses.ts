/** Finds the guesses of `pgherd import` that a search's answer depends on, by their comments. */
import { isPair, isScalar, type Node, parseDocument, visit } from 'yaml';

/** Warnings about the values that are still marked, by what they describe. */
export interface ImportGuesses {
  readonly workload: readonly string[];
  /** Whether the servers' hardware is a guess. */
  readonly hardware: boolean;
}

const MOST_NAMES = 5;

/** `set` holds the `--set` options; a value that one of them replaces is no longer a guess. */
export function importGuesses(text: string, set: readonly string[] = []): ImportGuesses {
  const replaced = set.map((option) => `${option.split('=')[0]!.trim()}.`);
  const comments = [...commentsOf(text)].filter(([path]) =>
    replaced.every((each) => !`${path}.`.startsWith(each) && !each.startsWith(`${path}.`)),
  );
  const marked = (paths: RegExp, words: RegExp) =>
    comments.filter(([path, comment]) => paths.test(path) && words.test(comment));
  const rate = /^workload\.clients\.[^.]+\.rate$/;
  const tables = marked(/^workload\.statistics\./, /^guessed/).map(([path]) =>
    path.slice('workload.statistics.'.length),
  );
  return {
    workload: [
      ...(tables.length > 0 ? [rowsWarning(tables)] : []),
      ...marked(rate, /^guessed/).map(
        ([path]) => `the load is a guess; correct ${path}, or import again with --period`,
      ),
      ...marked(rate, /^the mean over/).map(
        ([path, comment]) =>
          `the load is ${comment}, not the peak; give the peak with --set ${path}=RATE`,
      ),
    ],
    hardware: marked(/^hardware\.[^.]+$/, /^guessed/).length > 0,
  };
}

function rowsWarning(tables: readonly string[]): string {
  const more = tables.length > MOST_NAMES ? ` and ${tables.length - MOST_NAMES} more` : '';
  return (
    `the row counts of ${tables.slice(0, MOST_NAMES).join(', ')}${more} are guesses, and the ` +
    'plans, memory and disk space depend on them; correct them in workload.statistics and ' +
    'remove their "guessed" comments'
  );
}

/** Returns the comment beside or above each key that has one, by the key's path. */
function commentsOf(text: string): Map<string, string> {
  const comments = new Map<string, string>();
  if (!/# (guessed|the mean over)/.test(text)) return comments;
  visit(parseDocument(text), {
    Pair(index, pair, ancestors) {
      const [key, value] = [pair.key, pair.value] as (Node | null)[];
      // The parser gives the comment above a map's first key to the map.
      const above = (index === 0 ? (ancestors.at(-1) as Node) : key)?.commentBefore;
      const comment = value?.comment ?? above;
      if (!comment) return;
      const keys = [...ancestors, pair].filter(isPair).map((each) => each.key);
      comments.set(
        keys.map((each) => (isScalar(each) ? each.value : '')).join('.'),
        comment.trim(),
      );
    },
  });
  return comments;
}
