/**
 * The state of a buffer, as in buf_internals.h, but in two parts: all that a look at a page or a
 * change of it reads and writes is a byte (two million of them stay in the processor's caches);
 * pins and what only checkpoints ask are a word beside it.
 */

/** BM_MAX_USAGE_COUNT. */
export const MAX_USAGE_COUNT = 5;

/** The byte: the usage count, then flags. */
export const USES = 7;
export const DIRTY = 1 << 3;
export const JUST_DIRTIED = 1 << 4;
/** The page has an LSN above 0; without it the LSN's own array is not looked at. */
export const HAS_LSN = 1 << 5;
export const IO_IN_PROGRESS = 1 << 7;

/** The word: 18 bits of pins, then flags. */
export const ONE_PIN = 1;
export const PINS = (1 << 18) - 1;
export const CHECKPOINT_NEEDED = 1 << 25;
export const PERMANENT = 1 << 26;
