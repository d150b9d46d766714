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
      let timer: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve) => {
        this.resume = resolve;
        timer = setTimeout(resolve, milliseconds);
      });
      clearTimeout(timer);
    }
    this.isPending = false;
    this.resume = null;
  }
}
