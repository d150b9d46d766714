/** Lets one loop sleep until something happens. A wake-up while it is busy ends its next sleep. */
export class Alarm {
  private isPending = false;
  private resume: (() => void) | null = null;

  readonly wake = (): void => {
    this.isPending = true;
    this.resume?.();
  };

  async sleep(milliseconds: number): Promise<void> {
    if (!this.isPending) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.resume = resolve;
      const timer = setTimeout(resolve, milliseconds);
      await promise;
      clearTimeout(timer);
    }
    this.isPending = false;
    this.resume = null;
  }
}
