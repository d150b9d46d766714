/** The experiments on storage architectures, in the order of the report. */
import { AURORA_EXPERIMENTS } from './aurora.ts';
import type { StorageExperiment } from './experiment.ts';
import { neonSuspend } from './neon-suspend.ts';

export const STORAGE_EXPERIMENTS: readonly StorageExperiment[] = [
  ...AURORA_EXPERIMENTS,
  neonSuspend,
];
