import { lengthened } from '../../kernel/index.ts';
import { blockOf, fileOf, type Page, pageOf } from './page.ts';
import { ScatteredPages } from './scattered-pages.ts';

/**
 * Where a page is: what the mapping hash of the buffer pool (buf_table.c) answers, from pages to
 * small numbers.
 *
 * Most files are not much larger than what is there of them. Each of these has a list by block, so
 * that a look-up goes straight to its memory, and the processor need not wait for that before it
 * goes on: with 16 GB of buffers that is half of what a hash costs, or less. All lists together
 * have four places for each page that there is room for; a file for which that is not enough is
 * kept in a hash. The first place of a list counts its pages: one without any is given back.
 */
const PLACES = 4;
/** Places that any table may have, however small. */
const LEAST_PLACES = 1 << 16;
const FIRST_PLACES = 64;
/** Files are numbered in groups: each server has some thousands, of which few are ever used. */
const GROUP_BITS = 8;
const GROUP = 1 << GROUP_BITS;

/** Of a file of which no page is there, and of one whose pages are in the hash. */
const NO_LIST = new Int32Array(0);
const SCATTERED = new Int32Array(0);
const NO_LISTS = Array<Int32Array>(GROUP).fill(NO_LIST); // never written

export class PageTable {
  /** By file, in groups; at a block plus 1 its page's number plus 1. */
  private lists: Int32Array[][] = [];
  private readonly scattered = new ScatteredPages();
  private readonly mostPlaces: number;
  private places = 0;

  /** Of at most so many pages. */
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

  /** The number of a page, or -1. */
  find(page: Page): number {
    const list = this.listOf(fileOf(page));
    const place = blockOf(page) + 1;
    if (place < list.length) return list[place]! - 1;
    return list === SCATTERED ? this.scattered.find(page) : -1;
  }

  /** Enters a page that is not in. */
  insert(page: Page, number: number): void {
    const place = blockOf(page) + 1;
    const list = this.listOf(fileOf(page));
    if (place < list.length) {
      list[place] = number + 1;
      list[0]!++;
    } else if (list === SCATTERED) this.scattered.insert(page, number);
    else this.insertFurther(page, number, list);
  }

  /** Takes out a page that is in. */
  remove(page: Page): void {
    const file = fileOf(page);
    const list = this.listOf(file);
    if (list === SCATTERED) this.scattered.remove(page);
    else {
      list[blockOf(page) + 1] = 0;
      if (--list[0]! === 0) this.keep(file, NO_LIST);
    }
  }

  /** How many pages are in, of each file that has any. */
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

  /** Beyond the file's list: that grows, or becomes part of the hash. */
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
