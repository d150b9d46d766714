/** What the imported applications and the real programs store, and how the report dates it. */
import { cpSync, existsSync, mkdtempDisposableSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Says when a server was measured, and which versions of pgherd made a result of it. */
export interface Origin {
  readonly measuredOn: string;
  /** The version that imported the server. It is missing if the import was not stored. */
  readonly importedBy?: string;
  /** The version and the commit that made the prediction. */
  readonly version: string;
  readonly commit: string;
}

/** Returns the sentences that date a result in the report. */
export function originText({ measuredOn, importedBy, version, commit }: Origin): string {
  const predictor = `pgherd ${version} at commit ${commit}`;
  return importedBy === undefined
    ? `Measured on ${measuredOn}, and predicted by ${predictor}. The import was not stored,\n` +
        'so **these figures are not recomputed** for later commits.\n'
    : `Measured on ${measuredOn}, and imported by pgherd ${importedBy}. Fitted and predicted by\n` +
        `${predictor}.\n`;
}

/** Replaces the folder `stored` with the named `entries` of the folder `taken`. */
export function storeMeasurement(taken: string, entries: readonly string[], stored: string): void {
  rmSync(stored, { recursive: true, force: true });
  for (const entry of entries) cpSync(join(taken, entry), join(stored, entry), { recursive: true });
}

/**
 * Calls `use` with a temporary copy of the folder `stored`, since a fit rewrites its scenario, and
 * with the names of the measurements in it. Does nothing if there is no such folder.
 */
export async function withStored(
  stored: string,
  use: (copy: string, names: readonly string[]) => Promise<void>,
): Promise<void> {
  if (!existsSync(stored)) return;
  using copy = mkdtempDisposableSync(join(tmpdir(), 'pgherd-stored-'));
  cpSync(stored, copy.path, { recursive: true });
  await use(copy.path, readdirSync(copy.path).sort());
}
