/** Judges a list of events as `serve` does, without a server. */
import { SECOND } from '../../../src/kernel/time.ts';
import { PoolerAccount } from '../../../src/serve/pooler/account.ts';
import { patienceBehind } from '../../../src/serve/pooler/blame.ts';
import { Account } from '../../../src/serve/result/account.ts';
import { conclude } from '../../../src/serve/result/conclude.ts';
import { loadSubject } from '../../../src/serve/subject.ts';

const SCENARIO = 'servers: {pg1: {}, pg2: {standby_of: pg1}}';
const plain = await loadSubject(SCENARIO, {});

const NEW_CONNECTION = {
  member: null,
  route: { isMain: true },
  waitingSince: null,
  readOnlyAt: null,
  failures: null,
  channels: new Set(),
  isBroken: false,
  isConnected: true,
  isPeerSilent: false,
  isServerStopped: false,
};

const NO_REPLY = { errors: [], successes: 0, commits: [], lsn: 0 };

const nanoseconds = (seconds) => (seconds === null ? null : Math.round(seconds * SECOND));

/**
 * Returns the account of `events`. Each is `[seconds, kind, subject, details]`. The kinds `server`
 * and `connection` change the state of their subject, and the others call the account.
 */
export function accountOf(events) {
  return replay(events).account;
}

/** With the `spec` of a pooler, the connections are that pooler's. */
function replay(events, spec) {
  const clock = { now: 0 };
  const account = new Account(clock, () => {});
  const pooler = spec && new PoolerAccount(spec, account, clock);
  const ledger = pooler ?? account;
  const [members, connections] = [new Map(), new Map()];
  const memberOf = (name) => {
    const twin = { server: { host: { state: 'up' } } };
    if (name && !members.has(name)) members.set(name, { name, twin, role: 'standby' });
    return members.get(name) ?? null;
  };
  const connectionOf = (id) => {
    return connections.getOrInsert(id, { ...NEW_CONNECTION });
  };

  const kinds = {
    server(name, { host = 'up', ...state }) {
      Object.assign(memberOf(name), state).twin.server.host.state = host;
    },
    connection(id, { member, waitingSince, ...state }) {
      const connection = Object.assign(connectionOf(id), state);
      if (member !== undefined) connection.member = memberOf(member);
      if (waitingSince !== undefined) connection.waitingSince = nanoseconds(waitingSince);
    },
    opened: (id) => ledger.opened(connectionOf(id)),
    closed: (id, hasGivenUp) => ledger.closed(connectionOf(id), hasGivenUp),
    received(id, { channels, ...meaning }) {
      const listened = channels && { channels: new Set(channels) };
      ledger.received(connectionOf(id), { ...NO_REPLY, ...meaning, ...listened });
    },
    failed: (_, error) => ledger.failed(error),
    sample(name) {
      account.sample(memberOf(name));
      pooler?.sample(memberOf(name));
    },
    fault() {
      account.firstFaultAt ??= clock.now;
    },
  };
  for (const [at, kind, subject, details] of events.toSorted((a, b) => a[0] - b[0])) {
    clock.now = nanoseconds(at);
    kinds[kind](subject, details);
  }
  return { account, pooler };
}

/** Returns the result of a test. `end` has the rest of its evidence, with times in seconds. */
export async function resultOf(events, end) {
  const {
    now,
    calmSince,
    disturbedUntil = 0,
    patience = 10,
    commits,
    set,
    invariants,
    pooled,
    ...rest
  } = end;
  const subject = set ? await loadSubject(SCENARIO, { set }) : plain;
  const [spec] = subject.run.scenario.pgbouncer.values();
  const { account, pooler } = replay(events, spec);
  const times = Object.entries({ now, calmSince, disturbedUntil, patience });
  const evidence = {
    ...{ account, delays: [], failure: null, hasStaleAddress: false, exit: null },
    ...{ declaresTcp: true, declaresKeepalive: true, ...rest },
    ...Object.fromEntries(times.map(([name, seconds]) => [name, nanoseconds(seconds)])),
  };
  if (pooler) {
    evidence.poolers = [Object.assign(pooler, { isUsed: true }, pooled)];
    evidence.patience = patienceBehind(evidence, evidence.patience);
  }
  const metrics = new Map([['outage.unwritable', (calmSince ?? now) - disturbedUntil]]);
  const measured = { metrics, invariants: invariants ?? [], unfinished: [], outages: [] };
  const counts = { acknowledged: account.acknowledged.length, lost: 0, unacknowledged: 0 };
  const result = conclude(subject, evidence, measured, { ...counts, ...commits }, 'pg2');
  return { ...result, names: result.causes.map(({ name }) => name) };
}
