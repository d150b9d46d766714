/**
 * What each cluster of a drill hands on to the next: the sandbox with the healthy data, and ports.
 */
import { findInstallation } from './installation.ts';
import { Sandbox } from './sandbox.ts';

export interface Stage {
  readonly sandbox: Sandbox;
  /** The port of each route, which the set-up command may have written to a file. */
  readonly ports: Map<string, number>;
}

/** Throws `CannotServe` without PostgreSQL. Always close the sandbox at the end. */
export function openStage(postgresVersion: number): Stage {
  return { sandbox: new Sandbox(findInstallation(postgresVersion)), ports: new Map() };
}
