/** Imports the folders of `quick-starts/`. Each file there names its source, mostly on GitHub. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { readAllSources } from '../../src/cli/import/folder.ts';
import { importWithAccounts } from '../../src/import/folder/outcome.ts';

const ROOT = fileURLToPath(new URL('../../test/import/quick-starts', import.meta.url));

export const QUICK_STARTS = readdirSync(ROOT).sort();

/** The number of servers in each quick start that has an HA manager and a standby. */
export const SWITCHING = {
  'bitnami-repmgr': 2,
  'cloudnative-pg': 3,
  patroni: 3,
  percona: 3,
  'pg-auto-failover': 3,
  spilo: 3,
  stackgres: 2,
  zalando: 2,
};

/** Returns the values of the scenario that a drill of the folder runs. */
export async function importQuickStart(name: string) {
  const { scenario } = await importWithAccounts({
    urls: [],
    name,
    schemaFile: null,
    top: 1,
    sampleSeconds: null,
    periodSeconds: null,
    interrupted: new AbortController().signal,
    check: async () => ({ problems: [], warnings: [] }),
    ...(await readAllSources([join(ROOT, name)], { isClusterOnly: true })),
  });
  return parse(scenario);
}
