import { lengthened } from '../../kernel/index.ts';
import { blockOf, fileOf, type Page, pageOf } from './page.ts';
import { ScatteredPages } from './scattered-pages.ts';

/**
 * A map from pages to small integers, standing in for the buffer mapping table (buf_table.c).
 *
 * Most files are not much larger than their cached part. Each such file gets an array indexed by
 * block, so a lookup is one memory access that the CPU can overlap with other work; with 16 GB of
 * buffers it costs at most half as much as hashing. All arrays together may have four slots per
 * page of capacity, and a file that does not fit goes into a hash table. An array's first slot
 * counts its pages, and an empty array is released.
 */
const PLACES = 4;
/** The minimum slot budget, however small the table. */
const LEAST_PLACES = 1 << 16;
const FIRST_PLACES = 64;
/** Files are indexed in groups, because each server has thousands of numbers and uses few. */
const GROUP_BITS = 8;
const GROUP = 1 << GROUP_BITS;

/** Markers for a file with no cached page, and for a file whose pages are in the hash table. */
const NO_LIST = new Int32Array(0);
const SCATTERED = new Int32Array(0);
const NO_LISTS = Array<Int32Array>(GROUP).fill(NO_LIST); // never written

export class PageTable {
  /** Arrays by file group and file. The slot at block + 1 holds the page's value + 1. */
  private lists: Int32Array[][] = [];
  private readonly scattered = new ScatteredPages();
  private readonly mostPlaces: number;
  private places = 0;

  /** Creates a table for at most `pages` pages. */
  constructor(pages: number) {
    this.mostPlaces = Math.max(LEAST_PLACES, PLACES * pages);
  }

  get bytes(): number {
    return 4 * this.places + this.scattered.bytes;
  }

  clear(): void {
    this.lists = [];
    this.places = 0;
    this.scattered.clear();
  }

  /** The value stored for a page, or -1. */
  find(page: Page): number {
    const list = this.listOf(fileOf(page));
    const place = blockOf(page) + 1;
    if (place < list.length) return list[place]! - 1;
    return list === SCATTERED ? this.scattered.find(page) : -1;
  }

  /** Inserts a page, which must be absent. */
  insert(page: Page, number: number): void {
    const place = blockOf(page) + 1;
    const list = this.listOf(fileOf(page));
    if (place < list.length) {
      list[place] = number + 1;
      list[0]!++;
    } else if (list === SCATTERED) this.scattered.insert(page, number);
    else this.insertFurther(page, number, list);
  }

  /** Removes a page, which must be present. */
  remove(page: Page): void {
    const file = fileOf(page);
    const list = this.listOf(file);
    if (list === SCATTERED) this.scattered.remove(page);
    else {
      list[blockOf(page) + 1] = 0;
      if (--list[0]! === 0) this.keep(file, NO_LIST);
    }
  }

  /** The number of pages of each file that has any. */
  pagesByFile(): Map<number, number> {
    const files = this.scattered.pagesByFile();
    this.lists.forEach((group, number) => {
      if (group === NO_LISTS) return;
      group.forEach((list, file) => {
        if (list.length > 0) files.set(number * GROUP + file, list[0]!);
      });
    });
    return files;
  }

  private listOf(file: number): Int32Array {
    const group = this.lists[file >> GROUP_BITS];
    return group === undefined ? NO_LIST : group[file & (GROUP - 1)]!;
  }

  /**
   * Inserts beyond the end of a file's array, by growing it or moving the file to the hash table.
   */
  private insertFurther(page: Page, number: number, list: Int32Array): void {
    const file = fileOf(page);
    const place = blockOf(page) + 1;
    const places = Math.max(FIRST_PLACES, Math.ceil(1.5 * list.length), place + 1);
    if (this.places + places - list.length > this.mostPlaces) {
      this.scatter(file, list);
      this.scattered.insert(page, number);
    } else {
      const longer = lengthened(list, places);
      longer[place] = number + 1;
      longer[0]!++;
      this.keep(file, longer);
    }
  }

  private scatter(file: number, list: Int32Array): void {
    this.keep(file, SCATTERED);
    for (let place = 1; place < list.length; place++) {
      if (list[place] !== 0) this.scattered.insert(pageOf(file, place - 1), list[place]! - 1);
    }
  }

  private keep(file: number, list: Int32Array): void {
    const group = file >> GROUP_BITS;
    while (this.lists.length <= group) this.lists.push(NO_LISTS);
    if (this.lists[group] === NO_LISTS) this.lists[group] = [...NO_LISTS];
    this.places += list.length - this.listOf(file).length;
    this.lists[group]![file & (GROUP - 1)] = list;
  }
}
