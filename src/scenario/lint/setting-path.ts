import type { Server } from '../model.ts';
import type { Path } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';

/** Returns the key that gives a setting to the first of `servers` that has one of its own. */
export function settingPath(file: ScenarioFile, setting: string, ...servers: Server[]): Path {
  const entry = servers
    .map(({ group, name }) => group ?? name)
    .find((each) => file.servers[each]?.postgresql?.[setting] !== undefined);
  return [...(entry === undefined ? [] : ['servers', entry]), 'postgresql', setting];
}
