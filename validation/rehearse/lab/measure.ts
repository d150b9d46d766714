/** Runs a plan's faults on its cluster, and observes the servers and the clients. */

import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Application, working } from './application.ts';
import { Cluster, until } from './cluster.ts';
import { downtimeOf, tenths } from './downtime.ts';
import { Faults } from './faults.ts';
import { followersOf } from './followers.ts';
import { holderOf } from './holders.ts';
import { raisePriority } from './isolation.ts';
import { answerTo, type Role, RoleProbe } from './probe.ts';
import { type Command, type FaultPlan, LAB, type Measurement, type Plan } from './protocol.ts';
import { type Ledger, Writer } from './writer.ts';

const TICK_SECONDS = 0.1;

type Log = (text: string) => void;

export async function measure(plan: Plan): Promise<Measurement> {
  const cluster = new Cluster(plan);
  for (const step of plan.setup) await cluster.take(step);
  await cluster.slowLinks.start();
  const ledger: Ledger = { nextId: 0, acknowledged: [] };
  const writers = plan.writers.map((each) => new Writer(each, cluster.host(each.host), ledger));
  const probes = plan.servers.map(({ name, host }) => new RoleProbe(name, cluster.host(host)));
  await until('a write by every client', () => writers.every(({ hasWritten }) => hasWritten));
  const application = plan.application && (await startApplication(cluster, plan.application));
  raisePriority();
  // After one cycle, every program has seen the finished cluster.
  await sleep((1 + Math.random()) * plan.cycle * 1000);
  cluster.requireAllRunning();

  const start = performance.now();
  const elapsed = (now = performance.now()) => (now - start) / 1000;
  const log: Log = (text) => {
    const line = `${new Date().toISOString()} ${elapsed().toFixed(1)} s: ${text}\n`;
    appendFileSync(`${LAB}/logs/timeline.log`, line);
  };
  const faults = new Faults(cluster, probes);
  for (const fault of plan.faults) schedule(fault, faults, log, plan.duration);
  const targets: string[] = [];
  const injectAimed = async () => {
    for (const aim of plan.aims) {
      const holder = await holderOf(aim, probes, targets);
      log(`the ${aim.role} is ${holder}`);
      await sleep(aim.delay * 1000);
      if (elapsed() >= plan.duration) return;
      targets.push(holder);
      schedule(aim.faults[holder]!, faults, log, plan.duration - elapsed());
      await sleep(1); // The fault begins before the next search does.
    }
  };
  void injectAimed();

  const roles = new RoleHistory(probes, log);
  let stall = 0;
  for (let before = 0; before < plan.duration;) {
    await sleep(TICK_SECONDS * 1000);
    const now = elapsed();
    roles.look(now - before, (server) => faults.isStopped(cluster.program(server)));
    stall = Math.max(stall, now - before - TICK_SECONDS);
    before = now;
  }

  const acknowledged = [...ledger.acknowledged];
  const times = acknowledged.map(({ at }) => elapsed(at));
  for (const [i, at] of [...times, plan.duration].entries()) {
    const last = times[i - 1] ?? at;
    if (at - last > 1) log(`no write from ${last.toFixed(1)} s to ${at.toFixed(1)} s`);
  }
  const lostCommits = await missingOn(roles.newestPrimary, acknowledged);
  return {
    primaries: roles.having('primary').map(({ server }) => server),
    followers: await followersOf(roles.having('primary'), roles.having('standby')),
    twoPrimariesSeconds: tenths(roles.twoPrimariesSeconds),
    lostCommits,
    ...downtimeOf(times, plan.duration),
    ...(plan.aims.length > 0 && { targets }),
    stallSeconds: tenths(stall),
    ...(application && { application: await application.finish() }),
  };
}

function startApplication(cluster: Cluster, command: Command): Promise<Application> {
  return working(cluster.host(command.host).spawn(command, 'application', 'pipe'));
}

function schedule({ at, until, actions }: FaultPlan, faults: Faults, log: Log, end: number): void {
  let undos: (() => void)[] = [];
  const text = actions.map((each) => JSON.stringify(each)).join(' ');
  const later = (seconds: number | null, act: () => void) => {
    if (seconds !== null && seconds < end) setTimeout(act, seconds * 1000);
  };
  later(at, () => {
    log(`begins ${text}`);
    undos = actions.map((each) => faults.apply(each));
  });
  later(until, () => {
    log(`ends ${text}`);
    for (const undo of undos) undo();
  });
}

async function missingOn(
  primary: RoleProbe | undefined,
  acknowledged: Ledger['acknowledged'],
): Promise<number | null> {
  const all = 'SELECT ARRAY(SELECT id FROM writes)';
  if (primary === undefined) return null;
  const ids = await answerTo<number[]>(primary.host, all);
  if (ids === null) throw new Error(`${primary.server} did not list its commits at the end`);
  const present = new Set(ids);
  return acknowledged.filter(({ id }) => !present.has(id)).length;
}

class RoleHistory {
  twoPrimariesSeconds = 0;
  private readonly probes: readonly RoleProbe[];
  private readonly log: Log;
  private readonly roles = new Map<RoleProbe, Role>();
  /** In the order of their promotions. A primary that restarts keeps its place. */
  private readonly promoted = new Set<RoleProbe>();

  constructor(probes: readonly RoleProbe[], log: Log) {
    this.probes = probes;
    this.log = log;
    this.look(0, () => false);
  }

  get newestPrimary(): RoleProbe | undefined {
    return [...this.promoted].findLast((each) => this.roles.get(each) === 'primary');
  }

  having(role: Role): RoleProbe[] {
    return this.probes.filter((each) => this.roles.get(each) === role);
  }

  look(seconds: number, isStopped: (server: string) => boolean): void {
    for (const probe of this.probes) {
      const role = isStopped(probe.server) ? 'down' : probe.role;
      if (role !== this.roles.get(probe)) this.log(`${probe.server}: ${role}`);
      this.roles.set(probe, role);
      if (role === 'primary') this.promoted.add(probe);
      if (role === 'standby') this.promoted.delete(probe);
    }
    if (this.having('primary').length > 1) this.twoPrimariesSeconds += seconds;
  }
}
