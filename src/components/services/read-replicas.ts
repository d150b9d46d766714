/** Reads the `read_replicas` of a service's section, before the scenario is resolved. */

import type { Values } from '../wiring/values.ts';

/** Whether a section lists a standby, by its own name or by that of its group. */
export function isReadReplica(section: Values, name: string): boolean {
  const listed = [section['read_replicas']].flat();
  return listed.includes(name) || listed.includes(name.replace(/-\d+$/, ''));
}
