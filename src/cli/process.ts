import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { withoutPasswords } from '../import/secrets.ts';
import { EXIT } from './exit.ts';
import type { Io } from './io.ts';
import type { Model } from './model.ts';
import { runProgram } from './program.ts';
import { threadAhead, threadExecutor } from './threads.ts';

/**
 * Runs the command line with the process's streams, signals and exit status. `worker` is the entry
 * point of the simulation threads.
 */
export async function runProcess(model: Model, worker: URL): Promise<void> {
  survivePipes();
  const root = new URL('../../', import.meta.url);
  const { version } = JSON.parse(readFileSync(new URL('package.json', root), 'utf8')) as {
    version: string;
  };
  const { NO_COLOR, TERM } = process.env;
  const interrupted = interruptedBySignal();
  const io: Io = {
    stdout: process.stdout,
    stderr: process.stderr,
    env: { NO_COLOR, TERM },
    version,
    model: interruptible(model, interrupted),
    execute: threadExecutor(worker, process.argv[2] === 'run' ? threadAhead(worker) : null),
    interrupted,
    scenarios: fileURLToPath(new URL('scenarios', root)),
  };
  try {
    process.exitCode = await runProgram(process.argv.slice(2), io);
  } catch (error) {
    process.exitCode = EXIT.programFault;
    const story = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const words = process.argv.slice(2).map(withoutPasswords).join(' ');
    io.stderr.write(
      `pgherd ${version}: internal error outside the simulation\n  to reproduce: pgherd ` +
        `${words}\n${story}\n`,
    );
  }
}

/** Loading may wait for Postgres to plan. It has no partial result, so an interrupt just exits. */
function interruptible(model: Model, interrupted: AbortSignal): Model {
  const load: Model['load'] = async (...args) => {
    const exit = () => process.exit(EXIT.interrupted);
    interrupted.addEventListener('abort', exit);
    try {
      return await model.load(...args);
    } finally {
      interrupted.removeEventListener('abort', exit);
    }
  };
  return { ...model, load };
}

/** The first SIGINT requests a clean stop; the second exits immediately. */
function interruptedBySignal(): AbortSignal {
  const controller = new AbortController();
  process.on('SIGINT', () => {
    if (controller.signal.aborted) process.exit(EXIT.interrupted);
    controller.abort();
  });
  return controller.signal;
}

/** Exits quietly when the reader closes the pipe (`| head`), and reports other write errors. */
function survivePipes(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EPIPE') process.exit();
      process.stderr.write(`pgherd: cannot write results: ${error.message}\n`);
      process.exit(EXIT.badInput);
    });
  }
}
