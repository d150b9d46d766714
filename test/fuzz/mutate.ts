import { type Choices, onceIn, oneOf, scaled } from '../../src/testing/choices.ts';

/** Pieces that open or close something, overflow a number, or name an object's own machinery. */
const FRAGMENTS = [
  ...`' " \` \\ ( ) [ ] { } , ; : :: . * / - + = < ! % # & | $ $$ $a$ /* */ -- E' \\. :'`.split(
    ' ',
  ),
  ...'0 -1 1e400 1e-400 0x 99999999999999999999 NaN null true constructor __proto__'.split(' '),
  ...['toString', '\n', '\r', '\t', ' ', '\0', 'é', '😀', '\ud800', '\n\\', '[]', '{}', ''],
];

/** Applies one to three random edits. `words` are extra tokens of the text's own language. */
export function mutate(choices: Choices, text: string, words: readonly string[]): string {
  let changed = text;
  for (let left = choices.integer(1, 3); left > 0; left--) changed = edit(choices, changed, words);
  return changed;
}

function edit(choices: Choices, text: string, words: readonly string[]): string {
  const at = choices.integer(0, text.length);
  const piece = oneOf(choices, onceIn(choices, 3) ? words : FRAGMENTS);
  const splice = (from: number, length: number, by: string) =>
    text.slice(0, from) + by + text.slice(from + length);
  const replaceOne = (pattern: RegExp) => {
    const found = [...text.matchAll(pattern)];
    if (found.length === 0) return piece;
    const match = oneOf(choices, found);
    return splice(match.index, match[0].length, piece);
  };
  return oneOf(choices, [
    () => text.slice(0, at),
    () => splice(at, scaled(choices, 1, 30), ''),
    () => splice(at, 0, piece),
    () => splice(at, 0, ` ${piece} `),
    () => splice(at, 0, piece.repeat(onceIn(choices, 8) ? 3000 : 3)),
    () => splice(choices.integer(0, text.length), 0, text.slice(at, at + 40)),
    () => replaceOne(/\w+/g),
    () => replaceOne(/\d+|\w+$/gm),
    () => replaceOne(/(?<=[:=] ).+/g),
  ])();
}
