import { beforeAll } from 'vitest';
import { type PlanningServer, startPglite } from '../../src/sql/planner/pglite.ts';

let server: PlanningServer;

/**
 * Returns a getter for a shared PGlite. It takes seconds to start and every request is rolled back,
 * so all test files in a process use the same one.
 */
export function planningServer(): () => PlanningServer {
  beforeAll(async () => {
    server ??= await startPglite();
  }, 120_000);
  return () => server;
}
