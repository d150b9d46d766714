/** Lets PGlite and the SQL parser be bundled into a classic script for a browser's worker. */
import { readFileSync } from 'node:fs';
import type { Plugin } from 'esbuild';

const LIBRARY = /node_modules.(?:@electric-sql.pglite|libpg-query)\b.*\.js$/;

export const plannerLibraries: Plugin = {
  name: 'planner-libraries',
  setup(build) {
    // The libraries import these modules only when they run in Node.
    build.onResolve({ filter: /^node:/ }, ({ importer }) =>
      LIBRARY.test(importer) ? { external: true } : null,
    );
    // The worker has their files in memory and finds them by name, so any base address will do.
    build.onLoad({ filter: LIBRARY }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', '"file:///"'),
    }));
  },
};
