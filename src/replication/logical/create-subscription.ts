/**
 * CREATE SUBSCRIPTION (subscriptioncmds.c): looks up the published tables on the subscriber,
 * creates a slot on the publisher and wakes the launcher. A run can also start with a subscription
 * that is already established.
 */
import type { Process } from '../../kernel/index.ts';
import type { Server } from '../../postgres/server.ts';
import type { LogicalLauncher } from './launcher.ts';
import type { LogicalSlots } from './logical-slots.ts';
import type { Publication } from './publication.ts';
import { type ConnectionString, PublisherConnection } from './publisher-connection.ts';
import { type SubscribedTable, Subscription, type SubscriptionOptions } from './subscription.ts';

/** Builds a subscription by matching tables by name. Tables the subscriber lacks are omitted. */
export function subscriptionTo(
  publication: Publication,
  options: SubscriptionOptions,
  { storage }: Server,
  index: number,
): Subscription {
  const tables = publication.tables.flatMap((published): SubscribedTable[] => {
    const place = storage.tables.findIndex(({ definition: d }) => d.name === published.name);
    const table = storage.tables[place];
    if (table === undefined) return [];
    const positions = { copiedLsn: 0, lsn: 0, startedAt: Number.NEGATIVE_INFINITY };
    const state = options.copiesData ? 'init' : 'ready';
    return [{ published, table, index: place, state, ...positions, renumbered: new Map() }];
  });
  return new Subscription(options, publication, tables, index);
}

/** Starts the run with the subscription established and fully caught up. */
export function beginSubscribed(
  subscription: Subscription,
  launcher: LogicalLauncher,
  to: ConnectionString,
  slots: LogicalSlots,
): void {
  const { name, options, tables } = subscription;
  const created = slots.create(name, launcher.server.wal.insertLsn, options.isFailover);
  if (typeof created === 'string') throw new Error(`subscription ${name}: ${created}`);
  for (const table of tables) table.state = 'ready';
  launcher.add(subscription, to);
}

/** Runs CREATE SUBSCRIPTION during the simulation. */
export function* createSubscription(
  subscription: Subscription,
  launcher: LogicalLauncher,
  to: ConnectionString,
): Process {
  const { name, options } = subscription;
  const connection = new PublisherConnection(launcher.server, to);
  const refused = yield* connection.open(name);
  if (refused !== null) return launcher.note(`could not connect to the publisher: ${refused}`);
  const { isFailover } = options;
  connection.send({ type: 'create slot', slot: name, isFailover, copies: null });
  const answer = yield* connection.answer();
  connection.close();
  if (typeof answer === 'string') {
    return launcher.note(`could not create replication slot "${name}": ${answer}`);
  }
  launcher.note(`created replication slot "${name}" on publisher`);
  launcher.add(subscription, to);
}
