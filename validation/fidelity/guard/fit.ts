/**
 * `node validation/fidelity/guard/fit.ts [APPLICATION]...`: fits the stored imports with the built
 * command, in one to two CPU minutes each, and writes the `parameters.json` of `imports.ts`.
 */
import { cpSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { applicationNames } from '../twin/application.ts';
import { fromBuild } from '../twin/predict.ts';
import { readRecord, writeRecord } from '../twin/records.ts';
import { PARAMETERS, storedFile } from './imports.ts';

const KEPT: readonly string[] = [
  'selectivity_factor',
  'found_share',
  'hot_share',
  'active_share',
  'unchanged_columns',
  'pending_rows',
];

/** Fits a copy of an import in `folder`, and returns the kept values by statement. */
async function parametersOf(application: string, folder: string): Promise<object> {
  cpSync(storedFile(application, 'imported'), folder, { recursive: true });
  const file = join(folder, 'scenario.yaml');
  const { status, out, err } = await fromBuild(['fit', file]);
  if (status !== 0) throw new Error(`the fit of ${application} failed:\n${out}${err}`);
  console.log(`${application}\n${out}`);
  const { statements } = parse(readFileSync(file, 'utf8')).workload;
  return Object.fromEntries(
    Object.entries<object>(statements).flatMap(([name, values]) => {
      const kept = Object.entries(values).filter(([key]) => KEPT.includes(key));
      return kept.length > 0 ? [[name, Object.fromEntries(kept)]] : [];
    }),
  );
}

const [chosen, all] = [process.argv.slice(2), applicationNames()];
const unknown = chosen.find((name) => !all.includes(name));
if (unknown !== undefined) {
  console.error(`no application is named "${unknown}"; use one of ${all.join(', ')}`);
  process.exit(2);
}
for (const application of chosen.length > 0 ? chosen : all) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pgherd-guard-'));
  const parameters = await parametersOf(application, folder.path);
  writeRecord(PARAMETERS, { ...readRecord<object>(PARAMETERS), [application]: parameters });
}
