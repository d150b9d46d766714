/** Partition maintenance functions of extensions, as statements call them. */
import { type CompressionJob, compressChunks } from '../columnar/compression.ts';
import type { ErrorResponse } from '../protocol/statement.ts';
import type { PartsExecutor } from './append.ts';
import { type MaintenanceJob, runMaintenance } from './maintenance.ts';

export type PartitionJob = MaintenanceJob | CompressionJob;

/** Runs the function, excluding its commit. Returns any error. */
export function* runJob(
  executor: PartsExecutor,
  job: PartitionJob,
): Generator<undefined, ErrorResponse | null, undefined> {
  if (job.kind === 'compression') return yield* compressChunks(executor, job);
  return yield* runMaintenance(executor, job);
}
