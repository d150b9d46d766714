/**
 * A GIN index as counts of keys and pages (access/gin/README): a tree of entries, a posting tree
 * for each frequent key, and the pending list of `fastupdate` (ginfast.c). No key is stored. A key
 * is a number within its class, and its pages follow from that number.
 *
 * Operations are synchronous, like those of the heap: they return pages to read and records to log.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { exp, ln, pow } from '../../kernel/index.ts';
import { PageLsns } from '../btree/page-lsns.ts';
import { hashOf } from '../buffers/page.ts';
import type { TablePage } from '../heap/relation.ts';
import type { Lsn } from '../lsn.ts';
import type { WalRecord } from '../wal/wal-record.ts';
import {
  type ClassSize,
  classSize,
  innerLevels,
  type KeyClass,
  LINE_POINTER,
  PAGE_SPACE,
  POSTING_FANOUT,
  pendingBytes,
} from './gin-layout.ts';
import * as records from './gin-records.ts';

export interface GinDefinition {
  readonly name: string;
  readonly relation: number;
  readonly classes: readonly KeyClass[];
  /** gin_pending_list_limit in bytes; null with fastupdate off. */
  readonly pendingLimit: number | null;
}

/** Collects the pages that an operation reads and the records that it logs. */
export interface GinWork {
  readonly reads: TablePage[];
  readonly records: WalRecord[];
  /** Keys that were extracted or sorted, for CPU time. */
  keys: number;
}

/** A page that vacuum visits, with the records of its change. */
export interface GinVisit {
  readonly block: number;
  readonly records: readonly WalRecord[];
}

/** Entry pages split in the middle: CREATE INDEX leaves them half full, random inserts at ln 2. */
const BUILT_FILL = 0.5;
const GROWN_FILL = Math.LN2;
/** GIN_NDELETE_AT_ONCE. */
const DELETED_AT_ONCE = 16;
const META_BLOCK = 0;
const BLOCKS = 0x1_0000_0000;
const HASHES = 0x1_0000_0000;

/** Pages with one purpose: a range from loading, and those that were added since. */
class Extent {
  readonly added: number[] = [];
  private readonly first: number;
  private readonly loaded: number;

  constructor(first: number, loaded: number) {
    this.first = first;
    this.loaded = loaded;
  }

  get pages(): number {
    return this.loaded + this.added.length;
  }

  block(at: number): number {
    return at < this.loaded ? this.first + at : this.added[at - this.loaded]!;
  }
}

export class Gin {
  readonly definition: GinDefinition;
  /** Pages of the file, which never shrinks. */
  pages = 1;
  /** Rows in the pending list. */
  pendingRows = 0;
  /** A dropped index is not maintained. */
  isDropped = false;
  /** Row versions that the trees point to, dead ones included. */
  private rows: number;
  /** Of these, the versions that have ended since the last vacuum. */
  private deadRows = 0;
  private readonly rowsPerPage: number;
  private sizes: readonly ClassSize[];
  /** Inner pages of the entry tree, by level from the lowest. */
  private levels: readonly number[];
  private readonly inner: Extent;
  private readonly entries: Extent;
  /** By class. The first pages are the last leaves of its keys' trees, one for each key. */
  private readonly postings: readonly Extent[];
  private readonly pending: number[] = [];
  private tailBytes = 0;
  /** Pages that the pending list has given back. */
  private readonly free: number[] = [];
  private readonly lsns = new PageLsns();
  /** By class, the fraction of a key that earlier inserts have left over. */
  private readonly carried: number[];
  private draws = 0;

  constructor(definition: GinDefinition, rows: number, rowsPerPage: number) {
    this.definition = definition;
    this.rows = rows;
    this.rowsPerPage = rowsPerPage;
    this.sizes = this.measure();
    this.carried = definition.classes.map(() => 0);
    const extent = (pages: number) => {
      this.pages += pages;
      return new Extent(this.pages - pages, pages);
    };
    const leaves = Math.max(1, Math.ceil(this.entryBytes / (PAGE_SPACE * BUILT_FILL)));
    this.levels = this.levelsAbove(leaves);
    this.inner = extent(sum(this.levels));
    this.entries = extent(leaves);
    this.postings = this.sizes.map((size) => extent(postingPages(size)));
  }

  get keysPerRow(): number {
    return sum(this.definition.classes.map(({ perRow }) => perRow));
  }

  lsnOf(block: number): Lsn {
    return this.lsns.get(block, 0);
  }

  stamp({ blocks }: WalRecord, lsn: Lsn): void {
    for (const { relation, block } of blocks) {
      if (relation === this.definition.relation) this.lsns.set(block, lsn);
    }
  }

  /** Indexes a new row version. The insert that overfills the pending list also cleans it up. */
  insert(work: GinWork): void {
    const { pendingLimit } = this.definition;
    work.keys += this.keysPerRow;
    if (pendingLimit === null) {
      this.merge(1, work);
      return;
    }
    this.append(work);
    if (this.pending.length * PAGE_SPACE > pendingLimit) this.cleanUp(work);
  }

  /** A row version has ended (1), or lives again after an abort (-1). */
  countDead(rows: number): void {
    this.deadRows = Math.max(0, this.deadRows + rows);
  }

  /** Empties the pending list for vacuum or analyze. Returns each record with its first page. */
  flush(): GinVisit[] {
    const listed = this.pending.map((block) => ({ block, records: [] }));
    const work: GinWork = { reads: [], records: [], keys: 0 };
    this.cleanUp(work);
    const changed = work.records.map((each) => ({ block: each.blocks[0]!.block, records: [each] }));
    return [...listed, ...changed];
  }

  /** Moves the pending list into the trees (ginInsertCleanup). */
  private cleanUp(work: GinWork): void {
    const { pending, pendingRows } = this;
    if (pendingRows === 0) return;
    for (const block of pending) work.reads.push(this.pageAt(block));
    this.pendingRows = 0;
    work.keys += pendingRows * this.keysPerRow;
    this.merge(pendingRows, work);
    while (pending.length > 0) {
      const blocks = pending.splice(0, DELETED_AT_ONCE);
      const pages = blocks.map((block) => this.page(block, 0));
      work.records.push(records.deleteListPagesRecord(this.page(META_BLOCK, 0), pages));
      this.free.push(...blocks);
    }
  }

  /**
   * The pages that a search reads (ginget.c): the whole pending list, a descent for each key, and
   * the row pointers of each. `frequencies` are the fractions of rows that have each key; `place`,
   * from 0 to 1, is the same for the same search. Trees of frequent keys are only probed at the
   * rows of the rarest key.
   */
  search(frequencies: readonly number[], place: number): TablePage[] {
    const reads = [META_BLOCK, ...this.pending].map((block) => this.pageAt(block));
    const candidates = Math.max(1, Math.min(...frequencies) * this.rows);
    frequencies.forEach((frequency, at) => {
      const number = this.classOf(frequency);
      const { keys, leaves } = this.sizes[number]!;
      const key = Math.floor(unit(at, Math.floor(place * HASHES)) * keys);
      this.descend(number, key, reads);
      const trees = this.postings[number]!;
      if (leaves === 0 || trees.pages === 0) return;
      const read = (page: number) => {
        reads.push(this.pageAt(trees.block(Math.floor(key + page * keys) % trees.pages)));
      };
      const height = innerLevels(leaves, POSTING_FANOUT).length;
      const probes = (candidates + 1) * (height + 1);
      if (probes >= leaves + height) for (let page = 0; page < leaves + height; page++) read(page);
      else {
        for (let probe = 0; probe <= candidates; probe++) {
          for (let level = 0; level < height; level++) read(leaves + level);
          read(Math.floor(unit(probe, Math.floor(place * HASHES)) * leaves));
        }
      }
    });
    return reads;
  }

  /**
   * Removes the pointers to at most `limit` dead row versions (ginbulkdelete). Returns the pages
   * that change, in the order of blocks.
   */
  removeDead(limit: number): GinVisit[] {
    const dead = Math.min(this.deadRows, limit, this.rows);
    const { classes } = this.definition;
    const visits: GinVisit[] = [];
    const visit = (extent: Extent, pointers: number, isEntry: boolean) => {
      const count = Math.round(hitAmong(extent.pages, pointers));
      const segments = Math.round(256 * hitAmong(PAGE_SPACE / 256, pointers / count));
      for (let i = 0; i < count; i++) {
        const block = extent.block(Math.floor((i * extent.pages) / count));
        const page = isEntry ? this.entryPage(block) : this.page(block, PAGE_BYTES);
        visits.push({ block, records: [records.vacuumRecord(page, isEntry ? null : segments)] });
      }
    };
    const inLists = classes.filter((_, at) => this.sizes[at]!.leaves === 0);
    visit(this.entries, dead * sum(inLists.map(({ perRow }) => perRow)), true);
    classes.forEach(({ perRow }, at) => {
      visit(this.postings[at]!, dead * perRow, false);
    });
    this.deadRows -= dead;
    this.rows -= dead;
    this.sizes = this.measure();
    return visits.sort((a, b) => a.block - b.block);
  }

  /** Appends a row's keys to the pending list; they begin a new page unless all fit on the last. */
  private append(work: GinWork): void {
    const { classes } = this.definition;
    const bytes = Math.round(sum(classes.map((each) => each.perRow * pendingBytes(each.keyBytes))));
    const space = bytes + Math.round(this.keysPerRow * LINE_POINTER);
    const meta = this.page(META_BLOCK, 0);
    const last = this.pending.at(-1);
    this.pendingRows++;
    work.reads.push(this.pageAt(META_BLOCK));
    if (last !== undefined) work.reads.push(this.pageAt(last));
    if (last !== undefined && this.tailBytes + space <= PAGE_SPACE) {
      this.tailBytes += space;
      work.records.push(records.updateMetaRecord(meta, this.page(last, this.tailBytes), bytes));
      return;
    }
    const tail = last === undefined ? null : this.page(last, this.tailBytes);
    const pages = Math.ceil(space / PAGE_SPACE);
    for (let i = 0; i < pages; i++) {
      const block = this.allocate();
      this.pending.push(block);
      work.records.push(records.listPageRecord(this.page(block, 0), Math.round(bytes / pages)));
    }
    this.tailBytes = pages > 1 ? PAGE_SPACE : space;
    work.records.push(records.updateMetaRecord(meta, tail, 0));
  }

  /** Inserts the keys of `rows` rows into the trees, each distinct key once (ginEntryInsert). */
  private merge(rows: number, work: GinWork): void {
    this.rows += rows;
    this.sizes = this.measure();
    const fill = this.entryPage(0).usedBytes;
    this.grow(work);
    this.definition.classes.forEach(({ perRow, distinct }, number) => {
      const { keys, leaves, entryBytes, pointerBytes } = this.sizes[number]!;
      const touched = distinct === null ? perRow * rows : keysIn(distinct, perRow, rows);
      const count = Math.floor(this.carried[number]! + touched + 1e-9);
      this.carried[number]! += touched - count;
      const pointers = Math.max(1, (perRow * rows) / touched);
      const trees = this.postings[number]!;
      const height = innerLevels(leaves, POSTING_FANOUT).length;
      for (let i = 0; i < count; i++) {
        const key = Math.floor(((i + unit(number, this.draws++)) / count) * keys);
        const leaf = this.descend(number, key, work.reads);
        if (leaves === 0) {
          work.records.push(records.entryRecord(this.page(leaf, fill), entryBytes));
          continue;
        }
        for (let level = 0; level < height; level++) {
          const at = Math.floor(key + (leaves + level) * keys) % trees.pages;
          work.reads.push(this.pageAt(trees.block(at)));
        }
        const last = this.page(trees.block(key % trees.pages), PAGE_BYTES / 2);
        work.reads.push(this.pageAt(last.block));
        work.records.push(records.postingRecord(last, pointers, pointerBytes));
      }
    });
  }

  /** Splits pages until the trees have space for what they hold. */
  private grow(work: GinWork): void {
    const split = (extent: Extent, wanted: number, usedBytes: number) => {
      while (extent.pages < wanted) {
        const right = this.page(this.allocate(), usedBytes);
        extent.added.push(right.block);
        const left = extent.block(Math.floor(unit(right.block, this.draws++) * extent.pages));
        work.records.push(records.splitRecord(this.page(left, usedBytes), right));
      }
    };
    split(this.entries, Math.ceil(this.entryBytes / (PAGE_SPACE * GROWN_FILL)), PAGE_BYTES / 2);
    this.levels = this.levelsAbove(this.entries.pages);
    split(this.inner, sum(this.levels), PAGE_BYTES / 2);
    this.sizes.forEach((size, at) => {
      split(this.postings[at]!, postingPages(size), PAGE_BYTES / 2);
    });
  }

  /** Adds the pages from the root of the entry tree to a key's leaf; returns the leaf's block. */
  private descend(number: number, key: number, reads: TablePage[]): number {
    const place = unit(number, key);
    const { levels } = this;
    let first = 0;
    for (let level = levels.length - 1; level >= 0; level--) {
      const at = Math.min(this.inner.pages - 1, first + Math.floor(place * levels[level]!));
      reads.push(this.pageAt(this.inner.block(at)));
      first += levels[level]!;
    }
    const leaf = this.entries.block(Math.floor(place * this.entries.pages));
    reads.push(this.pageAt(leaf));
    return leaf;
  }

  private levelsAbove(leaves: number): number[] {
    const keyBytes = this.definition.classes.at(-1)!.keyBytes;
    const fanout = (PAGE_SPACE * BUILT_FILL) / (pendingBytes(keyBytes) + LINE_POINTER);
    const levels = innerLevels(leaves, Math.max(2, fanout));
    // The root alone fills up before it splits.
    return levels.length > 1 && levels.at(-2)! <= 2 ? [...levels.slice(0, -2), 1] : levels;
  }

  /** The class whose keys are nearest to a frequency, as a ratio. */
  private classOf(frequency: number): number {
    const wanted = Math.max(1, frequency * this.rows);
    const distances = this.sizes.map(({ pointers }) => Math.abs(ln(pointers / wanted)));
    return distances.indexOf(Math.min(...distances));
  }

  private measure(): ClassSize[] {
    return this.definition.classes.map((each) => classSize(each, this.rows, this.rowsPerPage));
  }

  private get entryBytes(): number {
    return sum(this.sizes.map(({ keys, entryBytes }) => keys * (entryBytes + LINE_POINTER)));
  }

  private allocate(): number {
    return this.free.pop() ?? this.pages++;
  }

  private entryPage(block: number): records.GinPage {
    return this.page(block, Math.min(PAGE_BYTES, Math.round(this.entryBytes / this.entries.pages)));
  }

  private page(block: number, usedBytes: number): records.GinPage {
    return { relation: this.definition.relation, block, usedBytes };
  }

  private pageAt(block: number): TablePage {
    return this.definition.relation * BLOCKS + block;
  }
}

function postingPages({ keys, leaves }: ClassSize): number {
  return Math.ceil(keys * (leaves + sum(innerLevels(leaves, POSTING_FANOUT))));
}

/** Returns the expected number of a class's distinct keys that occur in `rows` rows. */
function keysIn(distinct: number, perRow: number, rows: number): number {
  return distinct * (1 - pow(1 - Math.min(1, perRow / distinct), rows));
}

/** Returns the expected number of distinct `places` hit by `throws` uniform draws. */
function hitAmong(places: number, throws: number): number {
  return places === 0 ? 0 : places * (1 - exp(-throws / places));
}

/** A number from 0 up to 1 that looks unrelated to its arguments. */
function unit(salt: number, value: number): number {
  return (hashOf(salt, value) >>> 0) / HASHES;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
