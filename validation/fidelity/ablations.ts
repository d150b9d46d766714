/** Ablations: the same scenarios with one mechanism or calibrated value removed. */
import type { ScenarioFile } from './experiment.ts';

export interface Ablation {
  readonly name: string;
  /** Changes as `--set` takes them; null where the mechanism has no part in the scenario. */
  changes(scenario: ScenarioFile): readonly string[] | null;
}

type Values = Readonly<Record<string, unknown>>;

/** A value deep inside plain data; undefined where there is none. */
function at(scenario: ScenarioFile, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>((value, key) => (value as Values | undefined)?.[key], scenario);
}

const ifPresent =
  (path: string, ...changes: string[]) =>
  (scenario: ScenarioFile) =>
    at(scenario, path) === undefined ? null : changes;

const PROFILE = 'hardware.box.profile';

export const ABLATIONS: readonly Ablation[] = [
  {
    name: 'clients that use no CPU',
    changes: ifPresent(
      'workload.clients.pgbench.host',
      'workload.clients.pgbench.host=null',
      'workload.clients.pgbench.cpu=null',
      'workload.clients.pgbench.threads=null',
    ),
  },
  {
    name: 'a process for each client instead of two threads for all',
    changes: ifPresent(
      'workload.clients.pgbench.threads',
      'workload.clients.pgbench.threads=null',
      `${PROFILE}.processor.scheduler=eevdf`,
    ),
  },
  {
    name: 'the same with the default `fifo` scheduler',
    changes: ifPresent('workload.clients.pgbench.threads', 'workload.clients.pgbench.threads=null'),
  },
  {
    name: 'DELAY_ZERO on, the Linux default',
    changes: ifPresent('workload.clients.pgbench.threads', `${PROFILE}.processor.delay_zero=true`),
  },
  {
    name: 'no page faults (huge pages)',
    changes: ifPresent('workload.clients.pgbench', 'postgresql.huge_pages=on'),
  },
  {
    name: 'caches that stay warm',
    changes: ifPresent(
      `${PROFILE}.processor.cache_refill`,
      `${PROFILE}.processor.cache_refill=0`,
      `${PROFILE}.processor.private_refill=0`,
    ),
  },
  {
    name: 'default CPU costs',
    changes: ifPresent(`${PROFILE}.costs`, `${PROFILE}.costs=null`),
  },
  {
    name: 'a preset drive (nvme) instead of the measured disk',
    changes: ifPresent(`${PROFILE}.disk`, `${PROFILE}.disk=null`),
  },
  { name: 'no stalls: every flush takes the median', changes: medianFlush },
  {
    name: 'no flushes (fsync off)',
    changes: ifPresent('workload.clients.pgbench', 'postgresql.fsync=off'),
  },
  {
    name: 'a loopback interface of 15 us between client and server',
    changes: ifPresent('workload.clients.pgbench.host', `${PROFILE}.loopback=15us`),
  },
  {
    name: 'default wake-up and context switch costs',
    changes: ifPresent(`${PROFILE}.processor`, `${PROFILE}.processor=null`),
  },
  {
    name: 'no full-page images',
    changes: (scenario) =>
      at(scenario, 'postgresql.full_page_writes') === 'on'
        ? ['postgresql.full_page_writes=off']
        : null,
  },
];

function medianFlush(scenario: ScenarioFile): readonly string[] | null {
  const samples = at(scenario, `${PROFILE}.disk.fsync.samples`) as string[] | undefined;
  return samples ? [`${PROFILE}.disk.fsync=${samples[samples.length >> 1]}`] : null;
}
