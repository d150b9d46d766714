/** Turns the error range of a fitted scenario into a range of loads. */
import { isPoorMatch } from '../../measure/match.ts';
import { errorOf } from '../../run/confidence.ts';
import type { Judged } from './probe.ts';
import type { Probe, VariantCapacity } from './result.ts';

/**
 * Returns the loads between which the real capacity lies. Returns nothing unless the scenario has a
 * good or fair match and a server's CPU is the limit in `limit`, the run that ended the search.
 */
export function rangeField(capacity: Probe | null, limit: Judged): Pick<VariantCapacity, 'range'> {
  const { run, result } = limit.trial;
  const { measured, servers, hosts } = run.scenario;
  if (capacity === null || !measured?.match || isPoorMatch(measured)) return {};
  const { bottleneck } = limit;
  const name = bottleneck?.kind === 'cpu' ? bottleneck.subject : result.confidence?.[0]?.server;
  const server = servers.get(name ?? '');
  if (server === undefined) return {};
  const { low, high } = errorOf(hosts.get(server.host)!.machine, measured);
  return { range: { low: capacity.load / high, high: capacity.load / low } };
}
