/** Imports a live server. A part that cannot be read becomes a warning, and the rest continue. */

import { loadParser } from '../../sql/parse/parser.ts';
import type { Draft } from '../draft.ts';
import { addSettingRow, type SettingRow } from '../settings-readers.ts';
import type { Sampling } from './activity.ts';
import { type Connection, ConnectionError } from './connection.ts';
import { attempt, loadsOf, withServers } from './loads.ts';
import { placeStandbyLoads, readReplicas } from './replicas.ts';
import { readSchema } from './schema.ts';
import { readStatistics } from './statistics.ts';

/** `reset_val` is free of this session's SETs. Strings such as primary_conninfo are not read. */
const SETTINGS = `
  SELECT name, CASE source WHEN 'session' THEN 'default' ELSE source END AS source,
    CASE WHEN name ~ '_command$' AND reset_val <> '' THEN 'set' ELSE reset_val END AS setting
  FROM pg_settings
  WHERE vartype <> 'string' OR name IN ('synchronous_standby_names', 'archive_command')
  ORDER BY name`;

const OLDEST_VERSION = 12;

/** Of standbys, only the statements are read. */
export function readServers(
  urls: readonly string[],
  draft: Draft,
  sampling: Sampling,
): Promise<void> {
  return withServers(urls, async (servers) => {
    const server = servers[0]!;
    const { label } = server;
    await loadParser();
    draft.version = await versionOf(server);
    const other = draft.workload.activity?.source;
    if (other !== undefined) draft.notes.ignored(label, `statements, since ${other} has them`);
    const { primary, standbys } = await loadsOf(other ? [] : servers, draft, sampling);
    draft.workload.activity ??= primary;
    await attempt(server, draft, 'the settings', async () => {
      for (const row of await server.query<SettingRow>(SETTINGS)) addSettingRow(draft, label, row);
    });
    await attempt(server, draft, 'the replicas', () => readReplicas(server, draft));
    placeStandbyLoads(draft, standbys);
    const dump = draft.workload.schema[0]?.source;
    if (dump !== undefined) draft.notes.ignored(label, `the schema, since ${dump} has it`);
    else await attempt(server, draft, 'the schema', () => readSchema(server, draft));
    await attempt(server, draft, 'the statistics', () => readStatistics(server, draft));
  });
}

async function versionOf(server: Connection): Promise<number> {
  const [row] = await server
    .query<{ major: number }>("SELECT current_setting('server_version_num')::int / 10000 AS major")
    .catch((error: Error) => {
      const need = `a URL must lead to PostgreSQL ${OLDEST_VERSION} or later`;
      throw new ConnectionError(server.label, `${error.message}; ${need}`);
    });
  if (row!.major >= OLDEST_VERSION) return row!.major;
  const fix = 'import a dump and an export of pg_stat_statements instead';
  throw new ConnectionError(server.label, `PostgreSQL ${row!.major} is too old for a URL; ${fix}`);
}
