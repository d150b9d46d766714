/** The stored measurement and result of one workload. */

/** One run of a saturated server. */
export interface Saturation {
  readonly requestsPerSecond: number;
  readonly cpuUtilization: number;
  /** The share of the transactions that failed, because a replay reordered them. */
  readonly failed: number;
}

export interface Measurement {
  readonly title: string;
  /** Whether the workload is a program that others wrote, rather than a pgbench application. */
  readonly isProgram: boolean;
  readonly measuredOn: string;
  readonly importedBy: string;
  /** The load and the CPU utilization while the server was imported. */
  readonly requestsPerSecond: number;
  readonly cpuUtilization: number;
  /** Another load, as a multiple of that one, and the CPU utilization under it. */
  readonly secondLoad: { readonly factor: number; readonly cpuUtilization: number };
  /** Values that a user knows and PostgreSQL does not report, by their path in the scenario. */
  readonly facts: object;
  /** All runs in their order, including those before the ones that agree. */
  readonly saturations: readonly Saturation[];
}

export const METHODS = ['one load', 'two loads'] as const;
export type Method = (typeof METHODS)[number];

export interface Result {
  readonly version: string;
  readonly commit: string;
  readonly measurement: Measurement;
  /** The predicted requests per second, by the loads that pgherd is given; null for no answer. */
  readonly capacities: Readonly<Record<Method, number | null>>;
  /** The kind of the resource that limits each capacity, such as `cpu`; absent in older results. */
  readonly limits?: Readonly<Record<Method, string | null>>;
}
