/** The contrib extensions that PGlite ships, ready for CREATE EXTENSION. */
import type { Extension } from '@electric-sql/pglite';

/** Without file_fdw, which reads files. `moddatetime` brings the other spi extensions too. */
const MODULES = `amcheck bloom btree_gin btree_gist citext cube dict_int dict_xsyn earthdistance
  fuzzystrmatch hstore intarray isn lo ltree moddatetime pageinspect pg_buffercache pg_freespacemap
  pg_stat_statements pg_surgery pg_trgm pg_visibility pg_walinspect pgcrypto seg tablefunc tcn
  tsm_system_rows tsm_system_time unaccent uuid_ossp`.split(/\s+/);

export async function contribExtensions(): Promise<Record<string, Extension>> {
  const entries = MODULES.map(async (name) => {
    const module: Record<string, Extension> = await import(`@electric-sql/pglite/contrib/${name}`);
    // Not preloaded: pg_stat_statements would otherwise track every query of the planning.
    const setup: Extension['setup'] = async (...args) => ({
      ...(await module[name]!.setup(...args)),
      sharedPreloadLibraries: [],
    });
    return [name, { name, setup }] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}
