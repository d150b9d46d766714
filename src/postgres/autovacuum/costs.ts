/**
 * CPU times of vacuum and analyze, measured on PostgreSQL 15.18 (2.6 GHz AMD EPYC). An aggressive
 * VACUUM of 32,787 pages with 61 frozen tuples each took 0.08 s, of which about 0.046 s was copying
 * from the page cache. A VACUUM that removed 333,333 versions from 38,252 pages, with 10,970 index
 * pages and 114,757 WAL records, took 0.26 s. ANALYZE of 30,000 pages took 0.14 s.
 */
import type { Nanoseconds } from '../../kernel/index.ts';

/** Examining the tuples of one cached heap page. */
export const HEAP_PAGE: Nanoseconds = 1_000;
/** Checking the 200 to 350 entries of one cached leaf against the dead TIDs. */
export const INDEX_PAGE: Nanoseconds = 8_000;
/** Making and inserting one WAL record. */
export const RECORD: Nanoseconds = 1_000;
/** A row of ANALYZE's sample: sorting its columns' values. */
export const SAMPLED_ROW: Nanoseconds = 3_500;
/** The overshoot of a sleep: 50 us of timer slack plus the wake-up. */
export const TIMER_SLACK: Nanoseconds = 60_000;
/** Work between sleeps is charged to the CPU in bursts of this length, so that time advances. */
export const TURN: Nanoseconds = 1_000_000;
