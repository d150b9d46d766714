import { printable } from '../../import/secrets.ts';
import type { Output } from '../../platform/output.ts';

/** Prints the queue's messages on standard error. */
export class Notices {
  private readonly output: Output;
  private readonly quiet: boolean;
  private readonly printed = new Set<string>();

  constructor(output: Output, quiet: boolean) {
    this.output = output;
    this.quiet = quiet;
  }

  /** Prints a message that `--quiet` suppresses. */
  inform(message: string): void {
    if (!this.quiet) this.warn(message);
  }

  /** Prints a message even with `--quiet`, replacing the progress line of a terminal. */
  warn(message: string): void {
    const erase = this.output.isTTY ? (this.output.control?.('\r\x1b[2K') ?? '') : '';
    this.output.write(`${erase}pgherd: ${printable(message)}\n`);
  }

  warnOnce(message: string): void {
    if (!this.printed.has(message)) this.warn(message);
    this.printed.add(message);
  }
}
