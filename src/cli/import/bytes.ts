/** Reads a source of `pgherd import` from its start, so that a log need not fit into memory. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import * as zlib from 'node:zlib';
import { getBOMEncoding, legacyHookDecode, TextDecoder } from '@exodus/bytes/encoding-lite.js';
import { HEAD } from '../../import/log/formats.ts';

const CHUNK = 64 * 1024;

/** The commands that unpack a file, by its first bytes in hexadecimal. */
const UNPACKERS: readonly (readonly [RegExp, string])[] = [
  [/^1f8b/, 'gunzip'],
  [/^425a683[1-9]/, 'bunzip2'],
  [/^fd377a585a00/, 'unxz'],
  [/^28b52ffd/, 'unzstd'],
  [/^04224d18/, 'unlz4'],
  [/^504b0304/, 'unzip'],
];

/** The formats in which a log may stay, by unpacker. `finishFlush` unpacks a truncated input. */
const CODECS = new Map([
  [
    'gunzip',
    { sync: zlib.gunzipSync, stream: zlib.createGunzip, finishFlush: zlib.constants.Z_SYNC_FLUSH },
  ],
  [
    'unzstd',
    {
      sync: zlib.zstdDecompressSync,
      stream: zlib.createZstdDecompress,
      finishFlush: zlib.constants.ZSTD_e_flush,
    },
  ],
]);

/** Bounds the memory for a source's start, since a byte of zstd can unpack to 32 kB. */
const MOST_START_BYTES = 64 * 1024 * 1024;

/** A file or a pipe whose first bytes have been read. */
export class SourceBytes {
  private readonly path: string | number;
  private readonly head: Buffer;
  /** A pipe stays open, since it can be read only once. A file is opened again. */
  private readonly pipe: number | null;

  /** `path` is 0 for standard input. */
  constructor(path: string | number) {
    this.path = path;
    const descriptor = typeof path === 'number' ? path : openSync(path, 'r');
    this.head = Buffer.concat([...chunksOf(descriptor, HEAD)]);
    const isFile = typeof path === 'string' && fstatSync(descriptor).isFile();
    this.pipe = isFile ? null : descriptor;
    if (isFile) closeSync(descriptor);
  }

  /** The command that unpacks the source; undefined if it is not compressed. */
  get unpacker(): string | undefined {
    const start = this.head.toString('hex', 0, 6);
    return UNPACKERS.find(([magic]) => magic.test(start))?.[1];
  }

  /** The start of the text, unpacked if need be and as far as possible. */
  start(): string {
    const codec = CODECS.get(this.unpacker ?? '');
    if (!codec) return legacyHookDecode(this.head);
    const options = { finishFlush: codec.finishFlush, maxOutputLength: MOST_START_BYTES };
    let text = Buffer.alloc(0);
    try {
      for (let bytes = 1; text.length < HEAD && bytes < 2 * this.head.length; bytes *= 2)
        text = codec.sync(this.head.subarray(0, bytes), options);
    } catch {
      // The text before the damage still shows the format.
    }
    return legacyHookDecode(text.subarray(0, HEAD));
  }

  /** The whole text, as it is stored; null if it has more than `mostBytes`. */
  whole(mostBytes: number): string | null {
    const chunks: Buffer[] = [];
    let total = 0;
    for (const chunk of this.stored()) {
      total += chunk.length;
      if (total > mostBytes) return null;
      chunks.push(chunk);
    }
    return legacyHookDecode(Buffer.concat(chunks));
  }

  /** The whole text in UTF-8, unpacked if need be. */
  async *stream(): AsyncGenerator<Uint8Array> {
    const codec = CODECS.get(this.unpacker ?? '');
    const chunks: AsyncIterable<Buffer> | Iterable<Buffer> = codec
      ? pipeline(Readable.from(this.stored()), codec.stream({ chunkSize: CHUNK }), () => {})
      : this.stored();
    let decoder: InstanceType<typeof TextDecoder> | undefined;
    for await (const chunk of chunks) {
      decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? 'utf-8');
      yield Buffer.from(decoder.decode(chunk, { stream: true }));
    }
  }

  private *stored(): Generator<Buffer> {
    const descriptor = this.pipe ?? openSync(this.path as string, 'r');
    try {
      if (this.pipe !== null && this.head.length > 0) yield this.head;
      // A terminal would wait for a second end of input.
      if (this.pipe === null || this.head.length >= HEAD) yield* chunksOf(descriptor, Infinity);
    } finally {
      if (typeof this.path === 'string') closeSync(descriptor);
    }
  }
}

/** Reads until the end, or until at least `bytes` are read. */
function* chunksOf(descriptor: number, bytes: number): Generator<Buffer> {
  const chunk = Buffer.allocUnsafe(CHUNK);
  for (let total = 0; total < bytes;) {
    const count = readSync(descriptor, chunk);
    if (count === 0) return;
    total += count;
    yield Buffer.from(chunk.subarray(0, count));
  }
}
