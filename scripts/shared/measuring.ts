/** Measurements of real servers are dated, and a release never takes one. */

/** `npm run release` sets this variable for the steps that write reports and pictures. */
export const RELEASE_VARIABLE = 'PGHERD_RELEASING';

/** Throws during a release. Every command that measures a server calls it first. */
export function refuseDuringRelease(): void {
  if (process.env[RELEASE_VARIABLE])
    throw new Error('a release must not measure a server; run this command on its own');
}

/** Returns today's date in UTC, such as 2026-12-31. */
export function today(): string {
  return new Date().toISOString().slice(0, 10);
}
