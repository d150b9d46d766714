/**
 * Chooses the pages that a long-lasting load leaves in shared buffers and in the cache below them.
 *
 * A cache ages all its pages at one pace: a turn of the clock hand in shared buffers, and below
 * them the time after its last use at which a page is evicted. That time follows from the cache's
 * size, and gives the share of each group of pages that is cached (Che's approximation). A page
 * that was read into shared buffers lately is in the lower cache as well.
 */
import { exp } from '../../kernel/index.ts';
import { MAX_USAGE_COUNT } from '../buffers/buffer-state.ts';
import { type Page, pageOf } from '../buffers/page.ts';
import { firstTime } from './cycle.ts';
import type { PageGroup } from './page-groups.ts';

/** The natural logarithms of the shortest and longest times, in seconds, that a page stays. */
const [SHORTEST, LONGEST] = [-15, 75];

/** A group's pages that shared buffers hold, and the number drawn from it so far. */
interface Drawn {
  readonly group: PageGroup;
  readonly first: Page;
  buffered: Float64Array;
  count: number;
  /** The pages that the clock sweep leaves it on average, whichever the buffers start with. */
  swept: number;
}

/** A list of pages with a fixed capacity. */
class PageList {
  length = 0;
  readonly pages: Float64Array;

  constructor(capacity: number) {
    this.pages = new Float64Array(capacity);
  }

  /** Appends as many of `pages` as fit. */
  append(pages: Float64Array): void {
    const fitting = pages.subarray(0, this.pages.length - this.length);
    this.pages.set(fitting, this.length);
    this.length += fitting.length;
  }

  /** Returns a view of the pages from index `start` on. */
  from(start: number): Float64Array {
    return this.pages.subarray(start, this.length);
  }
}

const NO_PAGES = new Float64Array(0);

/** Pages in shared buffers, with the uses of each in a turn of the clock hand. */
export interface BufferedGroup {
  readonly pages: Float64Array;
  readonly usesPerTurn: number;
}

/** Returns the seconds for which a cache must keep its pages so that `isFull` holds. */
export function retentionSeconds(isFull: (seconds: number) => boolean): number {
  return exp(SHORTEST + firstTime(LONGEST - SHORTEST, (log) => isFull(exp(SHORTEST + log))));
}

export class CachedPages {
  /** The pages that `inBuffers` returned, hottest first. */
  readonly buffered: BufferedGroup[] = [];
  private readonly groups: readonly Drawn[];
  private readonly oneOf: number;
  private readonly isFollowed: ((page: Page) => boolean) | null;

  /** With sampling, capacities count only the one page in `oneOf` that `isFollowed`. */
  constructor(
    groups: readonly PageGroup[],
    fileOf: (relation: number) => number,
    oneOf: number,
    isFollowed: ((page: Page) => boolean) | null,
  ) {
    this.groups = groups.map((group) => {
      const first = pageOf(fileOf(group.relation), 0);
      return { group, first, buffered: NO_PAGES, count: 0, swept: 0 };
    });
    this.oneOf = oneOf;
    this.isFollowed = isFollowed;
  }

  /** Returns at most `capacity` pages for shared buffers, hottest first. Call it first. */
  inBuffers(capacity: number): Float64Array {
    const wanted = ({ group }: Drawn, time: number) =>
      group.size * sweptShare(group.bufferedRate * time);
    const time = this.retention(capacity, wanted);
    const drawn = this.listFor(capacity);
    const targets = popularFirst(this.groups, (each) => wanted(each, time));
    const shares = this.groups.map((each, i) => this.draw(each, targets[i]!, drawn));
    const pages = new PageList(drawn.pages.length);
    for (const [i, each] of this.groups.entries()) {
      const start = pages.length;
      pages.append(shares[i]!);
      pages.append(this.draw(each, each.group.size, drawn));
      each.buffered = pages.from(start);
      const gained = Math.round(targets[i]!) - Math.round(wanted(each, time));
      each.swept = Math.min(each.group.size, Math.max(0, each.count - gained));
      this.buffered.push({ pages: each.buffered, usesPerTurn: each.group.bufferedRate * time });
    }
    return pages.from(0);
  }

  /**
   * Returns at most `capacity` pages for the cache below shared buffers, hottest first. This cache
   * fills with what they miss, so a group's part follows from what the sweep leaves it. A popular
   * group that starts wholly in shared buffers thus has copies here, for after their eviction.
   */
  belowBuffers(capacity: number): Float64Array {
    const reached = ({ group, swept }: Drawn, time: number) =>
      Math.max(swept, group.size * cachedShare(group.rate * time));
    const doubled = ({ group, swept }: Drawn, time: number) =>
      doubledPages(group.size, swept, time * group.rate);
    const time = this.retention(
      capacity,
      (each, time) => reached(each, time) - each.swept + doubled(each, time),
    );
    const pages = this.listFor(capacity);
    const fill = (each: Drawn, until: number) => this.draw(each, until, pages);
    const used = this.groups.filter(({ group }) => group.rate > 0);
    const targets = popularFirst(used, (each) => reached(each, time));
    const copies: number[] = [];
    for (const [i, each] of used.entries()) {
      const held = targets[i]! - each.swept + doubled(each, time);
      const onlyBelow = Math.min(held, Math.max(0, targets[i]! - each.count));
      copies.push(Math.round((held - onlyBelow) / this.oneOf));
      fill(each, each.count + onlyBelow);
      pages.append(each.buffered.subarray(0, copies[i]));
    }
    for (const each of used) fill(each, each.group.size);
    for (const [i, { buffered }] of used.entries()) pages.append(buffered.subarray(copies[i]));
    const unused = this.groups.slice(used.length);
    for (const each of unused) fill(each, each.group.size);
    for (const { buffered } of unused) pages.append(buffered);
    return pages.from(0);
  }

  /** Returns an empty list for a cache, which may be larger than the database. */
  private listFor(capacity: number): PageList {
    const pages = this.groups.reduce((sum, { group }) => sum + group.size, 0);
    return new PageList(Math.min(capacity, pages));
  }

  /** Returns the seconds for which a cache keeps pages, if each group then has `held` in it. */
  private retention(capacity: number, held: (each: Drawn, time: number) => number): number {
    return retentionSeconds(
      (time) =>
        this.groups.reduce((sum, each) => sum + held(each, time), 0) >= capacity * this.oneOf,
    );
  }

  /** Draws until a group has given `until` pages or `list` is full. Returns the pages added. */
  private draw(each: Drawn, until: number, list: PageList): Float64Array {
    const { isFollowed } = this;
    const { first, group } = each;
    const { pages, length: start } = list;
    const end = Math.round(until);
    for (; each.count < end && list.length < pages.length; each.count++) {
      const page = first + group.next();
      if (isFollowed === null || isFollowed(page)) pages[list.length++] = page;
    }
    return list.from(start);
  }
}

/**
 * Returns the pages to cache of each group, most used first, with a skewed span's share given to
 * its most used groups. Pages that a pilot saw equally often still differ in popularity. A real
 * cache keeps the popular ones, so a random part of each group would miss more often.
 */
function popularFirst(groups: readonly Drawn[], wanted: (each: Drawn) => number): number[] {
  const spare = new Map<object | null, number>();
  for (const each of groups) {
    const { skewedSpan } = each.group;
    spare.set(skewedSpan, (spare.get(skewedSpan) ?? 0) + wanted(each) - each.swept);
  }
  return groups.map((each) => {
    const { skewedSpan, size } = each.group;
    if (skewedSpan === null) return wanted(each);
    const more = Math.min(size - each.swept, spare.get(skewedSpan)!);
    spare.set(skewedSpan, spare.get(skewedSpan)! - more);
    return each.swept + more;
  });
}

/**
 * Returns how many of a group's `buffered` pages are in the lower cache too, if each of its `pages`
 * has `uses` per retention time. Such a page was read as long ago as the group's buffers divided by
 * its misses per second.
 */
export function doubledPages(pages: number, buffered: number, uses: number): number {
  return buffered && buffered * (1 - exp((-uses * (pages - buffered)) / buffered));
}

/** Returns the probability that a page is cached if it is used `uses` times per retention time. */
export function cachedShare(uses: number): number {
  return uses > 50 ? 1 : 1 - exp(-uses);
}

/**
 * Returns the probability that a page is in shared buffers if it has `uses` random uses per turn of
 * the clock hand. It enters with a usage count of 1, and the hand evicts it when it finds 0.
 */
function sweptShare(uses: number): number {
  if (uses > 20) return 1;
  const none = exp(-uses);
  // The mean turns until the count that the hand leaves behind has fallen by one, by that count.
  const turns: number[] = [];
  for (let count = MAX_USAGE_COUNT - 1; count >= 0; count--) {
    let [exactly, more, total] = [none, 1 - none, 1];
    for (let above = count + 1; above < MAX_USAGE_COUNT; above++) {
      exactly *= uses / (above - count);
      more -= exactly;
      total += Math.max(0, more) * turns[above]!;
    }
    turns[count] = total / none;
  }
  const hits = uses * (turns[1]! + turns[0]!);
  return hits / (hits + 1);
}
