import { formatSeconds } from '../report/units.ts';
import type { Output } from './io.ts';

const PERIOD_MILLISECONDS = 100;
const CLEAR = '\r\x1b[2K';

/** A terminal line that is redrawn in place. Prints nothing if the output is not a terminal. */
export class StatusLine {
  private readonly output: Output;
  private readonly shown: boolean;
  private readonly erase: string;
  private last = 0;

  constructor(output: Output, quiet: boolean) {
    this.output = output;
    this.shown = output.isTTY === true && !quiet;
    this.erase = output.control?.(CLEAR) ?? CLEAR;
  }

  /** Redraws the line, at most ten times per second. */
  show(line: () => string): void {
    if (!this.shown) return;
    const now = performance.now();
    if (this.last > 0 && now - this.last < PERIOD_MILLISECONDS) return;
    this.last = now;
    this.output.write(this.erase + line().slice(0, (this.output.columns || 80) - 1));
  }

  /** Erases the line before results are printed. */
  clear(): void {
    if (this.shown && this.last > 0) this.output.write(this.erase);
  }
}

/** Estimates the remaining time from the completed share; empty until 2 % is done. */
export function timeLeft(startedMilliseconds: number, share: number): string {
  if (share <= 0.02) return '';
  const elapsed = (performance.now() - startedMilliseconds) / 1000;
  return `, ${formatSeconds(Math.ceil((elapsed / share) * (1 - share)))} left`;
}

/** Shows the progress of a scenario's runs. */
export class Progress {
  private readonly line: StatusLine;
  private readonly names: readonly string[];
  private readonly seconds: readonly number[];
  private readonly done: number[];
  private readonly started = performance.now();
  private finished = 0;

  /** `names` and `seconds` give each task's label and simulated duration. */
  constructor(
    output: Output,
    names: readonly string[],
    seconds: readonly number[],
    quiet: boolean,
  ) {
    this.line = new StatusLine(output, quiet);
    this.names = names;
    this.seconds = seconds;
    this.done = names.map(() => 0);
  }

  advance(task: number, simulatedSeconds: number): void {
    this.done[task] = Math.min(1, simulatedSeconds / this.seconds[task]!);
    this.draw(task);
  }

  complete(task: number): void {
    this.done[task] = 1;
    this.finished++;
    this.draw(task);
  }

  /** Erases the line before results are printed. */
  clear(): void {
    this.line.clear();
  }

  private draw(task: number): void {
    this.line.show(() => {
      const share = this.done.reduce((sum, part) => sum + part, 0) / this.done.length;
      const left = timeLeft(this.started, share);
      const far = `${this.finished} of ${this.names.length} runs, ${Math.floor(share * 100)} %`;
      return `${far}${left}: ${this.names[task]}`;
    });
  }
}
