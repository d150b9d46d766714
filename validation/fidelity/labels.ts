/** Descriptive names of the experiments, for the report and `--only`. Files and rows use IDs. */
const LABELS: Readonly<Record<string, string>> = {
  C2b: 'calibration',
  V1: 'clients',
  V2: 'sync-replication',
  V3: 'lost-commits',
  V4: 'lag',
  V5: 'checkpoints',
  V6: 'buffers',
  V7: 'conflicts',
  V8: 'bloat',
  V9: 'connections',
  V10: 'partitions',
  V11: 'failover',
  V11b: 'failover-repeats',
  V12: 'pgbouncer',
  'P1.1': 'aurora-io',
  'P1.2': 'aurora-size',
  'P1.3': 'aurora-lag',
  'P1.4': 'aurora-quorum',
  'P1.5': 'aurora-recovery',
  'P1.6': 'nvme-aurora',
  'P10.5': 'neon-suspend',
};

export function labelOf(id: string): string {
  return LABELS[id] ?? id;
}

/** Returns the ID that has this label. Any other text, such as an ID, is returned unchanged. */
export function idOf(label: string): string {
  return Object.keys(LABELS).find((id) => LABELS[id] === label) ?? label;
}
