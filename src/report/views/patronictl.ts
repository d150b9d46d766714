import { viewOf } from '../../ha/patroni/postgres-view.ts';
import type { View } from './view.ts';

const MEGABYTE = 1024 * 1024;
const HEAD = ['Member', 'Role', 'State', 'TL', 'Lag in MB'];

/**
 * Lists the members as their own agents see them. The real `patronictl` reads the DCS, whose data
 * is up to loop_wait older and keeps a dead agent's member until its lease expires.
 */
export const patronictlList: View = {
  name: 'patronictl list',
  doc: 'the members of the Patroni cluster',
  look({ cluster: { agents } }) {
    if (agents.size === 0) return [];
    const members = [...agents.values()].filter(({ alive }) => alive);
    const ends = members.map(({ instance }) => instance.server.wal.flushed.value);
    const leaders = members.flatMap((agent, i) => (agent.leads ? [ends[i]!] : []));
    const rows = members.map((agent) => {
      const { state, role, replayedLsn, replicationState, timeline } = viewOf(
        agent.instance,
        agent,
      );
      const isReplica = role === 'replica';
      const isSync = agent.view?.sync.standbys.includes(agent.name) === true;
      const replica = isSync ? 'Sync Standby' : 'Replica';
      const lag = Math.max(0, ...leaders) - replayedLsn;
      return [
        agent.name,
        agent.leads ? 'Leader' : replica,
        state === 'running' && isReplica ? (replicationState ?? state) : state,
        String(timeline ?? ''),
        isReplica && leaders.length > 0 ? String(Math.round(Math.max(0, lag) / MEGABYTE)) : '',
      ];
    });
    return [{ title: 'cluster', rows: [HEAD, ...rows] }];
  },
};
