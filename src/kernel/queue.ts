/** A FIFO queue, implemented as a ring buffer that doubles when full. */
export class Queue<T> {
  private items: (T | undefined)[] = new Array(16);
  private head = 0;
  private count = 0;

  get length(): number {
    return this.count;
  }

  get first(): T | undefined {
    return this.items[this.head];
  }

  push(item: T): void {
    if (this.count === this.items.length) this.grow();
    this.items[(this.head + this.count++) & (this.items.length - 1)] = item;
  }

  shift(): T | undefined {
    if (this.count === 0) return undefined;
    const item = this.items[this.head];
    this.items[this.head] = undefined;
    this.head = (this.head + 1) & (this.items.length - 1);
    this.count--;
    return item;
  }

  /** Returns the items, oldest first. */
  toArray(): T[] {
    const { items, head, count } = this;
    return Array.from({ length: count }, (_, i) => items[(head + i) & (items.length - 1)]!);
  }

  private grow(): void {
    const { items, head } = this;
    this.items = new Array(2 * items.length);
    for (let i = 0; i < items.length; i++) this.items[i] = items[(head + i) & (items.length - 1)];
    this.head = 0;
  }
}
