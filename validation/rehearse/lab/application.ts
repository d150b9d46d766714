/**
 * A client that is a program of its own. It prints one line once it is working. After its input has
 * ended, it prints its report as one line of JSON, and exits.
 */
import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';

export interface Application {
  /** Ends the application, and returns its report. */
  finish(): Promise<unknown>;
}

/** Waits until the process is working. Its standard input and output must be pipes. */
export async function working({ stdin, stdout }: ChildProcess): Promise<Application> {
  if (stdin === null || stdout === null) throw new Error('the application has no pipes');
  stdin.on('error', () => {}); // Its output ends too.
  const lines = createInterface(stdout)[Symbol.asyncIterator]();
  const nextLine = async (event: string): Promise<string> => {
    const { done, value } = await lines.next();
    if (done) throw new Error(`the application ended before ${event}`);
    return value;
  };

  await nextLine('it was working');
  return {
    async finish() {
      stdin.end();
      return JSON.parse(await nextLine('its report'));
    },
  };
}
