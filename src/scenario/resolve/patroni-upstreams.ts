import { nodeToFollow } from '../../ha/patroni/recover.ts';
import type { Server } from '../model.ts';
import { nearest } from '../suggest.ts';
import type { Context } from './context.ts';

type Servers = ReadonlyMap<string, Server>;

/**
 * Sets each standby's upstream as in Patroni's steady state: the member named by its replicatefrom
 * tag, or else the leader, regardless of `standby_of`. A nostream member counts as a standby of the
 * leader but gets its WAL from the archive.
 */
export function withPatroniUpstreams(context: Context, servers: Servers): Servers {
  const placed = [...servers].map(([name, server]): [string, Server] => {
    const { standbyOf, primary, tags } = server;
    if (standbyOf === null) return [name, server];
    const view = { leader: { name: primary }, members: servers };
    const followed = nodeToFollow({ me: name, tags }, view) ?? primary;
    warn(context, servers, server, followed);
    return [name, { ...server, standbyOf: followed }];
  });
  return new Map(placed);
}

function warn({ findings }: Context, servers: Servers, server: Server, followed: string): void {
  const { name, group, standbyOf, primary, tags } = server;
  const path = ['servers', group ?? name];
  const { replicatefrom: wanted } = tags;
  if (wanted !== null && !servers.has(wanted)) {
    const why = `is not a server, so Patroni makes it follow the leader, initially ${primary}`;
    const near = nearest(wanted, [...servers.keys()]);
    findings.warning([...path, 'tags', 'replicatefrom'], why, { nearest: near });
  } else if (!tags.nostream && standbyOf !== followed && standbyOf !== primary) {
    const why =
      `Patroni makes it follow ${followed}; add tags: {replicatefrom: ${standbyOf}} to follow ` +
      `${standbyOf}`;
    findings.warning([...path, 'standby_of'], why);
  }
}
