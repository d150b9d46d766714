/** The assumptions about the application's clients. */
import { FAILOVER, type Kind, kind, quotedStep, step } from './kind.ts';

export const CLIENT_KINDS = {
  'no-client-timeouts': kind(
    FAILOVER,
    'A client group sets no timeout that ends a wait on a dead host.',
    'The $ clients are assumed to have no timeouts.',
    quotedStep(2),
  ),
  'client-timeouts': kind(
    FAILOVER,
    'A design or a built-in workload gave a client group its timeouts.',
    'The application is assumed to set $.',
    (each) => `${step(-1)(each)} = ${each.value}`,
  ),
} as const satisfies Record<string, Kind>;
