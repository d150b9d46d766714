/** An experiment is a list of points, each a scenario with its measurements. */
import type { Calibration } from './calibrate.ts';
import type { Meta } from './measurements.ts';
import type { Measured, Predicted } from './row.ts';

/** A scenario as plain values, before it is written as text for the loader. */
export type ScenarioFile = Readonly<Record<string, unknown>>;

export type Metrics = Readonly<Record<string, number | null>>;

export interface Point {
  readonly name: string;
  readonly measured: Measured;
  readonly scenario: ScenarioFile;
  /** Metrics that must exist for the point to be simulated. */
  readonly needs: readonly string[];
  /** The number of seeds; their predictions are averaged. */
  readonly seeds: number;
  /** Why there is no scenario for it yet. */
  readonly missing?: string;
  predict(metrics: Metrics): Predicted;
  /** Metrics whose repeats should lie in the 90% range of the runs; `in_range` is their share. */
  readonly ranged?: readonly string[];
}

export interface Experiment {
  readonly name: string;
  readonly title: string;
  /** Differences between the measurement and the scenario, for the report. */
  readonly differences: readonly string[];
  /** Every nth point is also run with each ablation; 0 means none. */
  readonly ablatedEvery: number;
  /** The points of its file in this directory. */
  points(folder: string, calibration: Calibration): Point[];
}

/** The measured host with its calibrated profile. Clients and servers share it. */
export function machine(meta: Meta, calibration: Calibration): Record<string, unknown> {
  const cores = Number(/(\d+) vCPU/.exec(meta.hardware ?? '')?.[1] ?? 2);
  const memory = Number(/(\d+) GB RAM/.exec(meta.hardware ?? '')?.[1] ?? 24);
  return { cores, memory: `${memory}GB`, profile: calibration.profile };
}

/** Settings of the measurements and the version that they were made with. */
export function postgresql(meta: Meta, own: Record<string, unknown> = {}) {
  const version = Number.parseInt(String(meta.pg_version ?? 15), 10);
  return { version, ...meta.settings, ...own };
}

/** pgbench's tables as the measurement made them. */
export function tables(meta: Meta): Record<string, unknown> {
  return { scale: meta.scale ?? 1, ...(meta.fillfactor ? { fillfactor: meta.fillfactor } : {}) };
}

/** CPU time of pgbench for one transaction. */
export function clientCpu(builtin: string, statements: number, calibration: Calibration): string {
  if (!statements) throw new Error(`${builtin} is not a built-in pgbench script`);
  return `${Math.round(statements * calibration.clientMessage * 1000)}ns`;
}
