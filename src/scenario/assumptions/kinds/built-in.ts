/** The assumptions that only a client group with `builtin` makes. */
import { EVERYTHING, FAILOVER, type Kind, kind, quotedStep, SIZING } from './kind.ts';

export const BUILT_IN_KINDS = {
  'connection-limit': kind(
    EVERYTHING,
    'A built-in workload raised max_connections for its sessions.',
    'The servers are assumed to have max_connections = $.',
  ),
  'usual-reads': kind(
    SIZING,
    'A built-in workload has no `reads`.',
    'The $ clients are assumed to have the usual share of reads of their workload.',
    quotedStep(2),
  ),
  'usual-weight': kind(
    SIZING,
    'A built-in workload has no `weight`.',
    'Transactions are assumed to take the typical CPU time of their workload.',
  ),
  'report-size': kind(
    SIZING,
    'Built-in reports have no `covers`.',
    'Each report of the $ clients is assumed to cover 50MB.',
    quotedStep(2),
  ),
  'hit-ratio': kind(
    SIZING,
    'The cache of a built-in workload has no `hit_ratio`.',
    'The cache is assumed to answer $ of the read requests.',
  ),
  'host-list': kind(
    FAILOVER,
    'A built-in workload has no `connect`, and nothing routes it to the primary.',
    'The $ clients are assumed to try all servers until they find the primary.',
    quotedStep(2),
  ),
} as const satisfies Record<string, Kind>;
