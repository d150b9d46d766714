/** The layout that the commands share: blocks of lines, on one screen. */

/** The most lines that a summary may have. */
export const SCREEN_LINES = 45;

/** Joins the blocks that are not empty, with a blank line between them. */
export function blocksText(blocks: readonly (readonly string[])[]): string {
  return blocks.flatMap((lines) => (lines.length > 0 ? `${lines.join('\n')}\n` : [])).join('\n');
}
