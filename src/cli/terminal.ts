import type { Output } from '../platform/output.ts';
import { colourStyle, plainStyle, type Style } from '../report/terminal/style.ts';

const WIDTH = 100;

/** The environment variables that control colour. */
export interface TerminalEnvironment {
  readonly NO_COLOR?: string | undefined;
  readonly TERM?: string | undefined;
}

/** Uses colours on a terminal unless NO_COLOR is set (https://no-color.org) or TERM is `dumb`. */
export function styleFor(output: Output, environment: TerminalEnvironment): Style {
  const width = Math.min(160, Math.max(60, (output.isTTY && output.columns) || WIDTH));
  const plain = !output.isTTY || Boolean(environment.NO_COLOR) || environment.TERM === 'dumb';
  return plain ? plainStyle(width) : colourStyle(width, output.control);
}
