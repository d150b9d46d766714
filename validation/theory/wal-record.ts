/** The size of a WAL record, added up field by field (access/xlogrecord.h). */
import type { RegisteredBlock, WalRecord } from '../../src/postgres/wal/wal-record.ts';

const HEADER = 24;
const BLOCK_HEADER = 4;
const RELATION = 12;
const BLOCK_NUMBER = 4;
const IMAGE_HEADER = 5;

/** Bytes of a record, without the alignment to 8; `hasImage` tells which blocks get an image. */
export function recordBytes(
  record: WalRecord,
  hasImage: (block: RegisteredBlock) => boolean = () => false,
): number {
  let bytes = HEADER;
  let relation = -1;
  for (const block of record.blocks) {
    bytes += BLOCK_HEADER + BLOCK_NUMBER;
    if (block.relation !== relation) bytes += RELATION;
    relation = block.relation;
    if (!block.neverImaged && hasImage(block)) bytes += IMAGE_HEADER + block.pageBytes;
    else bytes += block.dataBytes;
  }
  if (record.mainBytes === 0) return bytes;
  return bytes + (record.mainBytes > 255 ? 5 : 2) + record.mainBytes;
}
