/** The default of wal_segment_size. */
export const WAL_SEGMENT_BYTES = 16 * 1024 * 1024;
