/**
 * Every design of the catalog, alone and with each addition that it accepts, is healthy from the
 * first instant of a run. All cases always run, and a new design needs no entry here.
 */
import { expect, test } from 'vitest';
import { ADDITIONS, DESIGNS, variationsOf } from '../../src/components/wiring/catalog.ts';
import { MACHINES } from '../../src/components/wiring/machines.ts';
import { loadScenario, simulate } from '../../src/index.ts';
import { SECOND } from '../../src/kernel/index.ts';
import { type DurationSpec, mostOf, toDistribution } from '../../src/scenario/duration-spec.ts';
import { commitPath, longestRegionalTrip } from './commit-path.ts';
import { REFUSED } from './remote-refusals.ts';

/** Only a self-managed design can choose its machines. */
const NAMES = [...DESIGNS, ...DESIGNS.flatMap(variationsOf)]
  .flatMap(({ name, hosting }) => [
    name,
    ...[...ADDITIONS, ...(hosting.isSelfManaged ? MACHINES : [])].map(
      (each) => `${name}+${each.name}`,
    ),
  ])
  .filter((name) => !(name in REFUSED));

/** The most that CPU time and transmission add to a typical write. It is half a usual flush. */
const WORK_SECONDS = 0.0005;
/** The most that a login takes within a zone, with the first statement of its new backend. */
const LOGIN_SECONDS = 0.01;
/** TCP, the request for TLS, its handshake, the startup packet, and two messages of SCRAM. */
const LOGIN_ROUND_TRIPS = 6;
/** The median of a flush is less than its mean, but at least this share of it. */
const LEAST_SHARE = 0.9;

/** Warnings about the model's evidence and the bill, which say nothing about a run's health. */
const CAVEATS = ['assumed-value', 'adjusted-value', 'model-limit'];

const OWN_MACHINE = `
hardware: {db: {cores: 8, memory: 32GB, price: 250}}
servers: {pg1: {hardware: db}}`;

/** The run outlasts one loop of an HA manager. The group `first` writes from its first instant. */
const scenario = (design: string): string => `
design: ${design}
duration: 12s
warmup: 0s
workload:
  pgbench: {scale: 1}
  transactions:
    read: {builtin: select-only}
    write: |
      \\set aid random(1, 100000)
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;
  clients:
    first: {count: 1, run: write, ends: 30ms}
    app: {count: 3, rate: 15/s, run: {read: 1, write: 2}}
${design.endsWith('+own') ? OWN_MACHINE : ''}`;

test.each(NAMES)('%s is healthy from the start', (name) => {
  const loaded = loadScenario(scenario(name));
  expect(loaded.problems).toBeUndefined();
  const [run] = loaded.runs;
  const { refused, lawsBroken, metrics, outages, codedWarnings = [] } = simulate(run);
  expect(refused).toBeUndefined();
  expect({ lawsBroken, outages }).toEqual({ lawsBroken: [], outages: [] });
  const warnings = [...loaded.warnings, ...codedWarnings];
  expect(warnings.filter(({ code }) => !CAVEATS.includes(code))).toEqual([]);
  for (const metric of ['errors', 'commits.lost', 'commits.unknown', 'redundancy.reduced'])
    expect(metrics[metric], metric).toBe(0);
  expect(metrics['clients.first.commits.acknowledged']).toBeGreaterThan(0);
  expect(metrics['throughput.read']).toBeGreaterThan(0);

  const { zone } = run.scenario.workload.clients.get('app');
  const { waits, logins } = commitPath(run, zone);
  const seconds = (of: (wait: DurationSpec) => number): number =>
    waits.reduce((sum, wait) => sum + of(wait), 0) / SECOND;
  const typical = seconds((wait) => toDistribution(wait).mean);
  expect(metrics['latency.write.p50']).toBeGreaterThan(LEAST_SHARE * typical);
  expect(metrics['latency.write.p50']).toBeLessThan(typical + WORK_SECONDS);
  const longest = seconds(mostOf) + WORK_SECONDS + logins * LOGIN_SECONDS;
  for (const metric of ['latency.write.max', 'outage.write'])
    expect(metrics[metric], metric).toBeLessThan(longest);
  // A read may be the first of its session on a standby in another zone.
  const remoteLogin = (LOGIN_ROUND_TRIPS * longestRegionalTrip(run.scenario, zone)) / SECOND;
  for (const metric of ['latency.read.max', 'outage.read'])
    expect(metrics[metric], metric).toBeLessThan(longest + logins * remoteLogin);
});
