/**
 * Changes in CloudNativePG that a simulation can show, each with the first minor release of 1.x
 * that has it. Source: docs/src/release_notes, and the source at the releases' tags.
 */
export const SINCE = {
  /** `postgresql.synchronous`. */
  hasSynchronous: 24,
  /** No failover while an instance has no disk space for WAL (ensureNoFailoverOnFullDisk). */
  stopsOnFullDisk: 24,
  /** `postgresql.synchronous.dataDurability`; before, it was always required. */
  hasDataDurability: 25,
  /** A former primary archives its WAL before pg_rewind. Also backported to 1.24.2. */
  archivesBeforeRewind: 25,
  /** The isolation check, at first by the annotation alpha.cnpg.io/livenessPinger. */
  hasIsolationCheck: 26,
  checksIsolationByDefault: 27,
  /** At first by the annotation alpha.cnpg.io/failoverQuorum. */
  hasFailoverQuorum: 27,
  hasPrimaryLease: 30,
} as const;

/** Whether a release has each of the changes. */
export type Behaviour = Readonly<Record<keyof typeof SINCE, boolean>>;

/** @param version such as `1.26.1` or `v1.30`; `1` means the newest 1.x */
export function behaviourOf(version: string): Behaviour {
  const [major = 1, minor = Infinity] = version.replace(/^v/, '').split('.').map(Number);
  const has = (since: number) => major > 1 || (major === 1 && minor >= since);
  const entries = Object.entries(SINCE).map(([name, since]) => [name, has(since)]);
  return Object.fromEntries(entries) as Behaviour;
}
