/** What the test needs from a pgbench application or a real program. */
import type { Measurement, Saturation } from './records.ts';

/** The name of the unfitted import in a workload's `imported` folder. */
export const SCENARIO = 'scenario.yaml';
export const SATURATION_SECONDS = { warmUp: 3, measured: 10 };

/** Returns the warm-up of a run of `seconds`, which has the same share as in a saturated run. */
export function warmUpFor(seconds: number): number {
  return (seconds * SATURATION_SECONDS.warmUp) / SATURATION_SECONDS.measured;
}

export interface Sampled
  extends Pick<
    Measurement,
    'title' | 'isProgram' | 'requestsPerSecond' | 'cpuUtilization' | 'facts'
  > {
  /** Saturates a fresh copy of the server. */
  saturate(): Promise<Saturation>;
  /** Writes the import into the folder `imported`. It does not need an idle host. */
  finishImport(imported: string): Promise<void>;
}

export interface Workload {
  readonly name: string;
  /** Does the work that needs no idle host. `scratch` is a folder for this workload alone. */
  prepare(scratch: string): Promise<void>;
  /** Measures the server under the usual load. */
  sample(scratch: string): Promise<Sampled>;
  /** Returns the CPU seconds of a request on a fresh server, at `factor` times the usual load. */
  cpuPerRequest(scratch: string, factor: number, seconds: number): Promise<number>;
}
