/** The kinds of object that metrics are named after, and where their names come from. */

export interface SubjectKind {
  /** The kind in messages, such as `client group`. */
  readonly noun: string;
  /** The names that it can have, for the reference. */
  readonly naming: string;
}

const keyOf = (noun: string, section: string): SubjectKind => ({
  noun,
  naming: `a key of \`${section}\``,
});

/** By placeholder, such as `server` for `<server>`. */
export const SUBJECT_KINDS: Readonly<Record<string, SubjectKind>> = {
  server: { noun: 'server', naming: 'a key of `servers`, or `NAME-1`, `NAME-2`… with `replicas`' },
  clients: keyOf('client group', 'workload.clients'),
  transaction: {
    noun: 'transaction',
    naming: 'a key of `workload.transactions`, or a built-in script that a group runs',
  },
  table: {
    noun: 'table',
    naming: 'a table or partition; `pg_toast_NAME` is the TOAST table of the table NAME',
  },
  subscription: {
    noun: 'subscription',
    naming: 'a key of `logical`, or `KEY_SUBSCRIBER` if that entry has several subscribers',
  },
  slot: {
    noun: 'replication slot',
    naming:
      'the name of its standby or subscription, in lower case and with `_` for `-`; or the ' +
      'standby’s `primary_slot_name`. CloudNativePG puts its `slotPrefix` in front, and ' +
      '`multi_primary` uses `PUBLISHER_SUBSCRIBER`',
  },
  shard_node: { noun: 'shard node', naming: 'a Citus worker, or a server of `shards`' },
  zone: { noun: 'zone', naming: 'a zone of `network`' },
  cache: keyOf('cache', 'cache'),
  pool: keyOf('PgBouncer', 'pgbouncer'),
  pooler: keyOf('Odyssey pooler', 'odyssey'),
  proxy: keyOf('ProxySQL', 'proxysql'),
  hostgroup: { noun: 'hostgroup', naming: 'the number of a ProxySQL hostgroup' },
  record: { noun: 'DNS reader endpoint', naming: 'a key of `dns` that lists readers' },
  compute: keyOf('Neon compute', 'neon'),
  alert: keyOf('alert', 'alerts'),
};
