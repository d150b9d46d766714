/**
 * Whether to run every case, as `npm run test:all` does. Otherwise the most expensive tests run a
 * fixed sample of their cases, which keeps CI within 25 minutes on two slow cores.
 */
export const EXHAUSTIVE = Boolean(process.env['EXHAUSTIVE']);

/** Returns every `step`th case, starting with the first, or all of them in an exhaustive run. */
export function sampleOf<Case>(cases: readonly Case[], step: number): readonly Case[] {
  return EXHAUSTIVE ? cases : cases.filter((_, index) => index % step === 0);
}
