import { fileURLToPath } from 'node:url';

/** The compiled program, as shipped. `compile.ts` keeps it up to date. */
export const DIST = new URL('../../dist/', import.meta.url);

/** The entry of the command line: what `npx pgherd` starts. */
export const PGHERD = fileURLToPath(new URL('bin/main.js', DIST));

/** The variable that makes a command simulate every run instead of using the result cache. */
export const UNCACHED = { PGHERD_RESULT_CACHE: 'off' } as const;

/** Removes the progress lines that a command writes to a pipe if the host is slow. */
export const withoutProgress = (stderr: string) => stderr.replace(/^progress: .*\n/gm, '');
