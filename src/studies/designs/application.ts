/** The typical application that designs are compared on if the user has no scenario. */

import type { Values } from '../../components/wiring/values.ts';
import { kindOf, type WorkloadName } from '../../components/workloads/catalog.ts';
import { expandWorkloads } from '../../components/workloads/expand.ts';
import { sessionsOf } from '../../components/workloads/sessions.ts';
import { ACTIVE_SHARE } from '../../components/workloads/values.ts';
import { cpuSecondsOf } from '../../components/workloads/weight.ts';
import { GIB, MIB } from '../../hardware/sizes.ts';
import { SECOND } from '../../kernel/time.ts';
import type { AssumptionCode } from '../../scenario/assumptions/catalog.ts';
import { entryFor } from '../../scenario/assumptions/stored.ts';
import { readObject } from '../../scenario/document/object.ts';
import { Expansion } from '../../scenario/expand/expansion.ts';
import { writeSize } from '../../scenario/units.ts';
import { rateText } from '../baseline/load.ts';
import { CannotStudy } from '../simulator.ts';

export type Commitment = '1y' | '3y';

/** An application as the hardware must carry it: if it grows, at the end of its growth. */
export interface Application {
  /** Transactions per second at the peak. */
  readonly load: number;
  /** The share of the transactions that only read, from 0 to 1. */
  readonly reads: number;
  /** The size of the tables and indexes. */
  readonly dataBytes: number;
  readonly region: string;
  /** The kind of workload; default `shop`. */
  readonly workload?: WorkloadName | undefined;
  /**
   * The CPU time of the mean transaction at speed 1, which is at least that of the workload's
   * statements; default the typical weight.
   */
  readonly cpuSeconds?: number | undefined;
  /** The share of the data that transactions use, from 0 to 1; default 0.05. */
  readonly workingSet?: number | undefined;
  /** The mean transactions per second, to be passed as `DesignOptions.meanLoad` too. */
  readonly meanLoad?: number | undefined;
  /** The days of growth that `load` and `dataBytes` include; default none. */
  readonly grownDays?: number | undefined;
  /** Set if `load` was derived from the CPU utilization of a real server that keeps up. */
  readonly isLoadDerived?: boolean | undefined;
  /** The most sessions that it opens, to be passed as `DesignOptions.connections` too. */
  readonly connections?: number | undefined;
  /** The term of the reserved prices; default on demand. */
  readonly commitment?: Commitment | undefined;
}

/** The scenario's own server has the cores for this CPU utilization. */
const STARTING_CPU = 0.15;
/** The limit of `hardware.NAME.cores`. */
const MOST_CORES = 4096;
/** Its memory is this multiple of the data in use, since the two caches overlap. */
const MEMORY_FACTOR = 1.4;
/** The most GiB of that server, since filling its caches takes time. Its drive serves the rest. */
const MOST_MEMORY = { perCore: 16, inAll: 1024 };
const RATE = 'workload.clients.app.rate';

/** The fields of an application, and the two values that a question derives it from. */
export type Defaulted =
  Exclude<keyof Application, 'connections' | 'isLoadDerived'> | 'period' | 'transactionWeight';

/** The assumption that each value stands for if the user did not give it. */
const DEFAULTS: Record<Defaulted, readonly [AssumptionCode, string] | null> = {
  workload: ['workload-kind', 'workload.schema'],
  load: ['load', RATE],
  transactionWeight: ['derived-load', RATE],
  reads: ['read-share', 'workload.clients.app.run'],
  dataBytes: ['data-size', 'workload.statistics'],
  region: ['region', 'network.zones'],
  workingSet: null,
  cpuSeconds: null,
  meanLoad: ['constant-peak', RATE],
  grownDays: ['no-growth', 'size.growth_days'],
  period: ['growth-period', 'workload.statistics'],
  commitment: ['on-demand', 'commitment'],
};

/**
 * Returns a scenario of the application on one server, which is ample for its load.
 * `defaults` names the fields that the user did not give, which it records as assumptions.
 */
export function applicationScenario(
  application: Application,
  defaults: readonly Defaulted[] = [],
): Values {
  const { load, reads, dataBytes, region, workingSet = ACTIVE_SHARE, commitment } = application;
  const kind = kindOf(application);
  const count = sessionsOf(application);
  const cores = Math.max(2, Math.ceil((load * cpuSecondsOf(application)) / STARTING_CPU));
  const inUse = Math.max(2, Math.ceil((MEMORY_FACTOR * workingSet * dataBytes) / GIB));
  const memory = Math.min(inUse, MOST_MEMORY.perCore * cores, MOST_MEMORY.inAll) * GIB;
  const app = {
    zone: 'a',
    count,
    rate: rateText(load),
    protocol: 'extended',
    builtin: application.workload ?? 'shop',
    data: writeSize(Math.round(dataBytes)),
    reads,
    working_set: workingSet,
    weight: `${Math.round(cpuSecondsOf(application) * SECOND)}ns`,
  };
  const { assumptions: _, ...values } = withBuiltIns({
    name: 'typical-application',
    ...(commitment && { commitment }),
    network: { zones: { a: region } },
    hardware: {
      db: {
        cores: Math.min(MOST_CORES, cores),
        memory: writeSize(memory, MIB),
        disk: { kind: 'nvme', size: writeSize(Math.ceil(dataBytes / GIB + 10) * 2 * GIB, MIB) },
      },
    },
    postgresql: {
      max_connections: Math.max(100, 2 * count),
      shared_buffers: writeSize(memory / 4, MIB),
    },
    size: { growth_days: 0 },
    servers: { pg1: {} },
    workload: { clients: { app } },
  });
  const active = ['working-set', `workload.variables.${kind.activeVariable}`] as const;
  const assumptions = [
    ...defaults.map((field) => DEFAULTS[field]),
    ['typical-application', 'workload.transactions'] as const,
    application.workingSet === undefined ? active : null,
  ].flatMap((each) => (each ? entryFor(values, each[0], each[1], 'default') : []));
  return { ...values, assumptions };
}

/** Expands `builtin` as in any file, and returns values that the caller may change. */
function withBuiltIns(values: Values): Values {
  const read = readObject(values, 'typical-application');
  if (!read.ok) throw new CannotStudy(read.problems);
  const expansion = new Expansion(read.document, {});
  expandWorkloads(expansion, false);
  if (expansion.problems.length > 0) throw new CannotStudy(expansion.problems);
  return structuredClone(expansion.value);
}
