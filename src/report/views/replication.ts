import { formatLsn, type Lsn } from '../../postgres/lsn.ts';
import { NO_XID, type Xid } from '../../postgres/procarray/ordered-xids.ts';
import type { Instance } from '../../replication/instance.ts';
import { priorityOf } from '../../replication/standby-names.ts';
import { WalSender } from '../../replication/walsender.ts';
import { interval, ofServers } from './view.ts';

const lsn = (position: Lsn) => (position > 0 ? formatLsn(position) : '');
const xid = (id: Xid) => (id === NO_XID ? '' : String(id));

export const pgStatReplication = ofServers(
  'pg_stat_replication',
  "each server's standbys and their replication progress",
  [
    ...['application_name', 'state', 'sent_lsn', 'write_lsn', 'flush_lsn', 'replay_lsn'],
    ...['replay_lag', 'sync_priority', 'sync_state'],
  ],
  (instance) =>
    instance.senders.flatMap((sender) => {
      if (!(sender instanceof WalSender)) return [];
      const state = sender.streaming ? 'streaming' : sender.sent > 0 ? 'catchup' : 'startup';
      const positions = [sender.sent, sender.write, sender.flush, sender.apply].map(lsn);
      const lag = sender.replayLag > 0 ? interval(sender.replayLag) : '';
      return [[sender.applicationName, state, ...positions, lag, ...syncOf(instance, sender)]];
    }),
);

/** sync_priority and sync_state (walsender.c: pg_stat_get_wal_senders). */
function syncOf({ syncRep: { names }, senders }: Instance, sender: WalSender): [string, string] {
  const priorityIn = (each: WalSender) =>
    names === null || each.flush === 0 ? 0 : priorityOf(names, each.applicationName);
  const priority = priorityIn(sender);
  if (names === null || priority === 0) return ['0', 'async'];
  if (names.method === 'any') return [String(priority), 'quorum'];
  const isOther = (each: object): each is WalSender => each instanceof WalSender && each !== sender;
  const ahead = senders.filter(isOther).filter((each) => {
    const theirs = priorityIn(each);
    return each.streaming && theirs > 0 && theirs < priority;
  });
  const isChosen = sender.streaming && ahead.length < names.count;
  return [String(priority), isChosen ? 'sync' : 'potential'];
}

export const pgReplicationSlots = ofServers(
  'pg_replication_slots',
  'replication slots, what they retain, and their safe WAL size',
  [
    ...['slot_name', 'slot_type', 'active', 'xmin', 'catalog_xmin', 'restart_lsn', 'wal_status'],
    'safe_wal_size',
  ],
  ({ slots }) =>
    [...slots].map((slot) => {
      const safe = slots.safeBytesOf(slot);
      return [
        ...[slot.name, slot.kind, slot.owner === null ? 'f' : 't', xid(slot.xmin.xid)],
        ...[xid(slot.catalogXmin.xid), lsn(slot.restartLsn), slots.statusOf(slot) ?? ''],
        safe === null ? '' : String(safe),
      ];
    }),
);
