/** Decides which published results a server's error range comes from. */
import { type Metrics, read } from '../measure/reading.ts';
import { MANY_VCPUS, type Regime } from '../measure/regimes.ts';
import { limitOf } from '../measure/utilization/limit.ts';
import type { Scenario } from '../scenario/model.ts';

/** Data counts as larger than memory once this share of page accesses misses every cache. */
const MISS_SHARE = 0.002;

/**
 * Returns the first regime that applies to `server`, in the order of the code. With empty
 * `metrics`, as before a run, the data is taken to be cached.
 */
export function regimeOf(scenario: Scenario, server: string, metrics: Metrics): Regime {
  const { hosts, servers, workload } = scenario;
  const { host, storage } = servers.get(server)!;
  if (storage.kind !== 'local') return 'separated-storage';
  if (dependsOnDisk(metrics)) return 'large-data';
  const { machine, host: physical } = hosts.get(host)!;
  if (machine.cores > MANY_VCPUS) return 'many-cores';
  const clients = [...workload.clients.values()];
  const local = clients.filter((each) => hosts.get(each.host ?? '')?.host === physical);
  const sessions = (groups: typeof clients) => groups.reduce((sum, each) => sum + each.count, 0);
  return 2 * sessions(local) > sessions(clients) ? 'local-client' : 'remote-client';
}

function dependsOnDisk(metrics: Metrics): boolean {
  const all = read(metrics);
  const accesses = all.total('servers.<server>.buffers.{hits,reads}');
  const misses = all.exceeds('storage.read_latency.count', MISS_SHARE * accesses);
  return misses || limitOf(metrics)?.kind === 'disk';
}
