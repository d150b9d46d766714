/** Records the values that a design supplied in place of the user. */
import type { AssumptionCode } from '../../scenario/assumptions/catalog.ts';
import { entryFor, valueOfKey, withEntries } from '../../scenario/assumptions/stored.ts';
import { USUAL_HIT_RATIO } from '../cache/hit-ratio.ts';
import { MANAGERS } from '../managers/catalog.ts';
import { topologySections } from './apply.ts';
import { type DesignName, RULES } from './catalog.ts';
import { entriesAt, type Values } from './values.ts';

type Supplied = readonly [code: AssumptionCode, key: string];

const SIZED: readonly AssumptionCode[] = ['hardware', 'shared-buffers'];
const WAL_SETTINGS = ['max_wal_size', 'checkpoint_timeout', 'wal_compression'];

/**
 * Returns `after`, which a design made of `before`, with an assumption for each value that the
 * design supplied, and without the earlier ones about a topology that it replaced. If
 * `isSized`, a search has chosen the hardware, so what follows from it is no assumption.
 */
export function withDesignAssumptions(
  before: Values,
  after: Values,
  parts: DesignName,
  isSized = false,
): Values {
  const earlier = after['assumptions'] ?? [];
  // The schema reports a malformed section.
  if (!Array.isArray(earlier)) return after;
  const text = (values: Values, key: string) => JSON.stringify(valueOfKey(values, key));
  const isNew = (key: string) => ![undefined, text(before, key)].includes(text(after, key));
  const supplied = suppliable(before, after)
    .filter(([code, key]) => isNew(key) && !(isSized && SIZED.includes(code)))
    .map(([code, key]) => entryFor(after, code, key, 'design'));
  const replaced = parts.design === null ? [] : topologySections();
  const isReplaced = (key: string) => replaced.includes(key.split('.')[0]!);
  const kept = earlier.filter((each) => !isReplaced(String(each?.key)));
  // The imported files do not describe a design, so no remedy can be given in their terms.
  const { imported: _, ...designed } = after;
  return withEntries(parts.design === null ? after : designed, [...kept, ...supplied]);
}

/** Lists the keys that a design may fill in, and that its name does not imply. */
function suppliable(before: Values, after: Values): Supplied[] {
  const below = (code: AssumptionCode, map: string, keys: readonly string[]) =>
    entriesAt(after, ...map.split('.')).flatMap(([name]) =>
      keys.map((key): Supplied => [code, `${map}.${name}.${key}`]),
    );
  const ofServers = entriesAt(after, 'servers').map(([, { hardware }]) => hardware);
  const managers = RULES.filter(
    ({ section, keptKeys }) => keptKeys && MANAGERS.some(({ name }) => name === section),
  );
  const hasZones = valueOfKey(before, 'network.zones') !== undefined;
  return [
    ...below('hardware', 'hardware', ['instance', 'cores', 'memory']).filter(([, key]) =>
      ofServers.includes(key.split('.')[1]),
    ),
    ...below('client-timeouts', 'workload.clients', ['login_timeout', 'tcp_user_timeout']),
    ...managers
      .filter(({ section }) => !(section in before))
      .map(({ section }): Supplied => ['failover-settings', section]),
    ['supervisor', 'supervisor'],
    ...(hasZones ? [] : [['region', 'network.zones'] as const]),
    ['shared-buffers', 'postgresql.shared_buffers'],
    ...WAL_SETTINGS.map((name): Supplied => ['wal-settings', `postgresql.${name}`]),
    ...below('hit-ratio', 'cache', ['hit_ratio']).filter(
      ([, key]) => valueOfKey(after, key) === USUAL_HIT_RATIO,
    ),
    ...below('pool-size', 'pgbouncer', ['default_pool_size']),
  ];
}
