/** The PostgreSQL settings and upstreams that Patroni sets, whatever the scenario says. */

import { nodeToFollow } from '../../../ha/patroni/recover.ts';
import { behaviourOf } from '../../../ha/patroni/versions.ts';
import { PATRONI_MINIMUMS } from '../../../ha/patroni-settings.ts';
import type { Overrides, Servers, SettingValues } from '../../../scenario/manager-rules.ts';
import type { Server } from '../../../scenario/model.ts';
import type { Context } from '../../../scenario/resolve/context.ts';
import { nearest } from '../../../scenario/suggest.ts';
import { standbyNamesBy } from '../helpers.ts';
import type { Given } from '../manager.ts';
import type { sections } from './section.ts';

/** postgresql/config.py: CMDLINE_OPTIONS, get_server_parameters, build_recovery_params. */
export function patroniOverrides(patroni: Given<typeof sections>, given: SettingValues): Overrides {
  const section: Readonly<Record<string, unknown>> = { ...patroni, ...patroni.postgresql };
  const { synchronous_mode: mode = 'off', use_slots: usesSlots = true } = section;
  const overrides: Overrides = {
    hot_standby: { value: true, why: 'Patroni always turns it on' },
    ...(mode === 'off' ? {} : standbyNamesBy('Patroni', 'synchronous_node_count')),
  };
  for (const [name, { least, fallback, unit }] of Object.entries(PATRONI_MINIMUMS)) {
    const [suffix, scale] = unit === undefined ? ['', 1] : [unit, 1024 * 1024];
    if (Number(given[name]) >= least * scale) continue;
    const why = `Patroni requires at least ${least}${suffix} and uses ${fallback}${suffix}`;
    overrides[name] = { value: fallback * scale, why };
  }
  if (given['wal_level'] === 'minimal') {
    overrides['wal_level'] = { value: 'replica', why: 'Patroni uses replica instead of minimal' };
  }
  if (patroni.version !== undefined && !behaviourOf(patroni.version).allowsNoHintLogging) {
    overrides['wal_log_hints'] = { value: true, why: 'Patroni before 4.0 always turns it on' };
  }
  if (usesSlots) {
    overrides['primary_slot_name'] = { value: '', why: 'Patroni names slots after its members' };
  }
  return overrides;
}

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
    findings.warning('likely-mistake', [...path, 'tags', 'replicatefrom'], why, { nearest: near });
  } else if (!tags.nostream && standbyOf !== followed && standbyOf !== primary) {
    const why =
      `Patroni makes it follow ${followed}; add tags: {replicatefrom: ${standbyOf}} to follow ` +
      `${standbyOf}`;
    findings.warning('adjusted-value', [...path, 'standby_of'], why);
  }
}
