import { extname } from 'node:path';
import type { HistoryFormat } from '../../report/history.ts';
import { writeWhole } from '../files.ts';
import type { FinishedRun } from '../model.ts';

/** Chooses the format by extension: JSON for `.json`, otherwise Jepsen's EDN. */
export function formatOf(file: string): HistoryFormat {
  return extname(file) === '.json' ? 'json' : 'edn';
}

/**
 * Writes each run's history. With several runs, `out.edn` becomes `out-VARIANT-SEED.edn`. Returns
 * an error message, or null on success.
 */
export function writeHistories(file: string, runs: readonly FinishedRun[]): string | null {
  for (const { variant, seed, historyText } of runs) {
    const failure = writeWhole(
      runs.length === 1 ? file : fileFor(file, `${variant}-${seed}`),
      historyText ?? '',
    );
    if (failure !== null) return failure;
  }
  return null;
}

/** Returns a run's file name, replacing unsafe characters in sweep point names. */
function fileFor(file: string, run: string): string {
  const extension = extname(file);
  const stem = extension === '' ? file : file.slice(0, -extension.length);
  return `${stem}-${run.replaceAll(/[^\w.=,-]+/g, '_')}${extension}`;
}
