import { beforeAll } from 'vitest';
import { type PlanningServer, startPglite } from '../../src/cli/plans/pglite.ts';

let server: PlanningServer;

/**
 * A PGlite for the tests of a file; the function returned gives it to them. Its start takes seconds
 * and every question is rolled back, so all files of a process ask the same one.
 */
export function planningServer(): () => PlanningServer {
  beforeAll(async () => {
    server ??= await startPglite();
  }, 120_000);
  return () => server;
}
