/** The form of a planted bottleneck, and the changes to a scenario that several rows make. */
import type { WaitKind } from '../../src/measure/waits/steps.ts';
import { oneOf } from '../../src/testing/choices.ts';
import type { Drawn } from './healthy.ts';
import type { Row } from './row.ts';

export interface Bottleneck extends Row {
  /** The limit or the wait of the model that the row stands for. */
  readonly step: WaitKind;
}

/** No manager reacts to a slow server, and no pooler stands in the way. */
export const UNMANAGED = { managers: ['none'], routes: ['direct', 'hosts'] } as const;
/** Any route, and no manager that fails over. */
export const ANY_ROUTE = { managers: ['none'] } as const;
export const ASYNCHRONOUS = { ...UNMANAGED, isSynchronous: false } as const;
export const SYNCHRONOUS = { ...ANY_ROUTE, isSynchronous: true } as const;

export const LOOKUP = 'SELECT abalance FROM pgbench_accounts WHERE aid = 1;';

/**
 * Makes the clients wait instead of giving up, and ends the run some seconds after the cause. A
 * decoy needs four.
 */
export function patient(drawn: Drawn, seconds = 5): Drawn {
  delete drawn.app.socket_timeout;
  drawn.scenario.duration = `${Math.ceil(drawn.at + seconds)}s`;
  return drawn;
}

/** Adds a client group beside the primary that starts with the cause, and runs `sql`. */
export function addClients({ scenario, at }: Drawn, name: string, sql: string, more: object = {}) {
  scenario.workload.transactions[name] = sql;
  const usual = { zone: 'a', count: 1, run: name, connect: 'pg1', starts: `${at}s` };
  scenario.workload.clients[name] = { ...usual, ...more };
  return scenario.workload.clients[name];
}

/** The keys of a group that runs one transaction, `delay` seconds after the cause begins. */
export function once({ at }: Drawn, delay = 0): object {
  return { think: '1h', starts: `${(at + delay).toFixed(1)}s` };
}

/** Makes `sql` the transaction of the clients `app`. */
export function appRuns({ scenario, app }: Drawn, sql: string): void {
  scenario.workload.transactions.work = sql;
  app.run = 'work';
}

/** Gives one server hardware of its own, which differs from that of the others in `changes`. */
export function equip({ scenario }: Drawn, server: string, changes: object): void {
  scenario.hardware[server] = { ...scenario.hardware.db, ...changes };
  scenario.servers[server].hardware = server;
}

/** Returns a profile in which a lookup takes this many milliseconds of CPU time. */
export function costlyLookups(milliseconds: number): object {
  return { costs: { statements: { select: { execute: `${milliseconds}ms` } } } };
}

/** Adds a fault that begins with the cause, and lasts some seconds or to the end. */
export function inject({ scenario, at, choices }: Drawn, fault: object): void {
  scenario.faults.push({ at: `${at}s`, ...fault, ...oneOf(choices, [{}, { for: '3s' }]) });
}

/** Removes the standbys, whose work would only make an expensive case more so. */
export function alone({ scenario, app }: Drawn): void {
  scenario.servers = { pg1: scenario.servers.pg1 };
  app.connect = 'pg1';
}

/** Turns the scenario into some milliseconds of `sql` on a host with many cores, all busy. */
export function onManyCores(drawn: Drawn, sql: string, settings: object = {}): string {
  const { scenario, choices } = drawn;
  const cores = oneOf(choices, [160, 192, 256]);
  const costs = { fork: '0us', backend_start: '0us', first_query: '0us' };
  alone(drawn);
  Object.assign(scenario, {
    warmup: '5ms',
    duration: '10ms',
    hardware: { db: { cores, memory: '16GB', profile: { costs } } },
    hosts: { lab: { zone: 'a', hardware: 'db' } },
    postgresql: { version: 17, max_connections: 500, synchronous_commit: 'off', ...settings },
    servers: { pg1: { host: 'lab' } },
  });
  scenario.workload.transactions = { work: sql };
  const app = { host: 'lab', count: cores, run: 'work', connect: 'pg1', protocol: 'prepared' };
  scenario.workload.clients = { app };
  return 'pg1';
}
