/**
 * The state of a buffer, as in buf_internals.h but in two parts. Everything that an access or a
 * change needs fits in one byte, so two million of them stay in the CPU's caches. Pins and
 * checkpoint flags are in a separate word.
 */

/** BM_MAX_USAGE_COUNT. */
export const MAX_USAGE_COUNT = 5;

/** The byte: the usage count, then flags. */
export const USES = 7;
export const DIRTY = 1 << 3;
export const JUST_DIRTIED = 1 << 4;
/** The page has an LSN above 0. Without this flag the LSN array is not read. */
export const HAS_LSN = 1 << 5;
export const IO_IN_PROGRESS = 1 << 7;

/** The word: 18 bits of pins, then flags. */
export const ONE_PIN = 1;
export const PINS = (1 << 18) - 1;
export const CHECKPOINT_NEEDED = 1 << 25;
export const PERMANENT = 1 << 26;
