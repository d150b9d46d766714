import type { Reader } from '../reader.ts';

/** The readers of files that describe servers, failover and routing, in the order they run. */
export const TOPOLOGY_READERS: readonly Reader[] = [];
