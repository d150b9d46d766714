/** The former names of bundled scenarios, which every command still accepts. */

export const SCENARIO_ALIASES: ReadonlyMap<string, string> = new Map([
  ['arpit-matrix', 'durability-by-data'],
  ['bloat-anchor', 'feedback-bloat'],
  ['gradient-table', 'commit-level-losses'],
  ['hash-4', 'hash-and-list-partitions'],
  ['idle-hundreds', 'idle-connections'],
  ['lab-ryw', 'lab-read-your-writes'],
  ['lossy-line', 'packet-loss'],
  ['nobody-but-a-human', 'manual-failover'],
  ['store-outage', 'dcs-outage'],
  ['three-axes', 'three-bottlenecks'],
]);

/** Returns the name that an alias stands for, and any other name unchanged. */
export function currentName(name: string): string {
  return SCENARIO_ALIASES.get(name) ?? name;
}

export function aliasesOf(name: string): string[] {
  return [...SCENARIO_ALIASES.keys()].filter((alias) => currentName(alias) === name);
}
