/** Packs a text into a word that an address can hold, and unpacks it. It needs no DOM. */

import { deflateSync, Inflate } from 'fflate';
import { fnv1a } from '../../kernel/hash.ts';

/** The version of the format: the mark, then in base64url a checksum and the deflated UTF-8. */
const MARK = '1.';
const CHECKSUM_BYTES = 4;
/** Deflate expands about a thousandfold at most, so a chunk adds at most 1 MB. */
const CHUNK_BYTES = 1024;

/** The longest text that an address may hold, in UTF-8. */
export const MOST_TEXT_BYTES = 256 * 1024;

/** The text, or the rest of a sentence that begins with "This link". */
export type Unpacked =
  { readonly ok: true; readonly text: string } | { readonly ok: false; readonly why: string };

const DAMAGED: Unpacked = {
  ok: false,
  why: 'is damaged, perhaps because it was cut off when it was copied. Ask for it again.',
};
const TOO_LARGE: Unpacked = {
  ok: false,
  why: `holds more than ${MOST_TEXT_BYTES / 1024} kB of text. Ask for the scenario as a file.`,
};
const TOO_NEW: Unpacked = {
  ok: false,
  why: 'was made by a newer version of pgherd. Open it there, or ask for the scenario as a file.',
};

/** Returns the packed text, or null if it is longer than `MOST_TEXT_BYTES`. */
export function packText(text: string): string | null {
  const bytes = new TextEncoder().encode(text);
  if (bytes.length > MOST_TEXT_BYTES) return null;
  const all = Uint8Array.from([...checksumOf(bytes), ...deflateSync(bytes, { level: 9 })]);
  return MARK + all.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** Unpacks a word that anyone may have written. It never throws, and its work is bounded. */
export function unpackText(packed: string): Unpacked {
  if (!packed.startsWith(MARK)) return /^[2-9]\./.test(packed) ? TOO_NEW : DAMAGED;
  if (packed.length > 2 * MOST_TEXT_BYTES) return TOO_LARGE;
  try {
    const all = Uint8Array.fromBase64(packed.slice(MARK.length), { alphabet: 'base64url' });
    const bytes = inflated(all.subarray(CHECKSUM_BYTES));
    if (bytes === null) return TOO_LARGE;
    if (checksumOf(bytes).some((byte, i) => byte !== all[i])) return DAMAGED;
    return { ok: true, text: new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes) };
  } catch {
    return DAMAGED;
  }
}

/** Returns null as soon as the output exceeds the limit. Throws if the input is invalid. */
function inflated(deflated: Uint8Array): Uint8Array | null {
  const output = new Uint8Array(MOST_TEXT_BYTES);
  let length = 0;
  const stream = new Inflate((chunk) => {
    if (length + chunk.length <= output.length) output.set(chunk, length);
    length += chunk.length;
  });
  for (let at = 0; at < deflated.length; at += CHUNK_BYTES) {
    stream.push(deflated.subarray(at, at + CHUNK_BYTES), at + CHUNK_BYTES >= deflated.length);
    if (length > output.length) return null;
  }
  return output.subarray(0, length);
}

/** Returns the 32-bit FNV-1a hash. Deflate alone does not notice most changed characters. */
function checksumOf(bytes: Uint8Array): number[] {
  const hash = fnv1a(bytes);
  return [24, 16, 8, 0].map((shift) => (hash >>> shift) & 0xff);
}
