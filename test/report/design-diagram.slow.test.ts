/** The diagram of a design review against the running design, and against the rest of the page. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { DESIGNS } from '../../src/components/wiring/catalog.ts';
import { SECOND } from '../../src/kernel/time.ts';
import { diagramOf } from '../../src/report/designs/diagram.ts';
import { renderComparisonHtml } from '../../src/report/designs/page.ts';
import { buildWorld } from '../../src/run/build/world.ts';
import { syncOf } from '../../src/run/views/replication.ts';
import type { Scenario } from '../../src/scenario/model.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { load } from '../scenario/support.ts';

const UNNAMED = { machine: '', coordinator: null, sizes: null };
const SMALL = `
postgresql: {shared_buffers: 16MB}
workload: {pgbench: {scale: 1}, clients: {app: {count: 1, rate: 1/s, run: select-only}}}`;

/** Returns what pg_stat_replication shows in a run, with each mirror of a disk as synchronous. */
function simulatedStates(scenario: Scenario): Record<string, string> {
  const { sim, cluster } = buildWorld(scenario, 1);
  sim.run(2 * SECOND);
  const states = Object.fromEntries((scenario.brain?.idle ?? []).map((name) => [name, 'sync']));
  for (const instance of cluster.instances.values()) {
    const awaited = instance.senders
      .map((sender) => [sender.applicationName, syncOf(instance, sender)[1]])
      .filter(([, state]) => state === 'sync' || state === 'quorum');
    // A quorum of one standby is that standby.
    for (const [name, state] of awaited) states[name] = awaited.length > 1 ? state : 'sync';
  }
  return states;
}

function drawnStates(scenario: Scenario): Record<string, string> {
  const marks = diagramOf(scenario, UNNAMED).nodes.map(({ id, detail }) => [
    id,
    detail.split(' ')[0],
  ]);
  return Object.fromEntries(marks.filter(([, word]) => word === 'sync' || word === 'quorum'));
}

test.each([
  ...DESIGNS.map(({ name }) => [name]),
  ['patroni-sync+pair'],
  ['patroni-sync+two-sites'],
  ['cloudnative-pg+pair+sync'],
  ['patroni-sync+replica'],
  ['patroni-sync+remote-replica'],
  ['rds-multi-az+replica'],
  ['rds+replica'],
  ['rds-cluster+replica'],
  ['azure+replica'],
  ['cloud-sql-single+replica'],
  ['patroni-sync', 'patroni.synchronous_mode=quorum'],
  ['patroni-sync', 'patroni.synchronous_node_count=2'],
  ['cloudnative-pg', 'cloudnative_pg.postgresql.synchronous={method: any, number: 1}'],
  ['single+replica', 'postgresql.synchronous_standby_names="*"'],
])('the diagram of %s marks the standbys that commits wait for (%#)', (design, ...set) => {
  const { scenario } = load(`design: ${design}${SMALL}`, { set });
  expect(drawnStates(scenario)).toEqual(simulatedStates(scenario));
});

const WEB = {
  workload: 'web',
  load: 500,
  reads: 0.8,
  dataBytes: 20 * 2 ** 30,
  region: 'us-east-1',
};
const outlines = new Map();

/** Returns the sections of the review by their ids, and the figures of its first design. */
async function review(designs: string[], options = {}, load = WEB.load) {
  const [application, scenarios] = [{ ...WEB, load }, new Map()];
  const comparison = await compareDesigns(applicationRun(application), builtInSimulator, {
    ...{ application, designs, outlines, isEstimate: true, scaling: false, availability: false },
    onSized: (name, scenario) => scenarios.set(name, scenario),
    ...options,
  });
  const page = renderComparisonHtml(comparison, scenarios, { version: '1' });
  const parts = [...page.matchAll(/<section id="(\w+)">(.*?)<\/section>/gs)];
  return { sections: Object.fromEntries(parts.map(([, id, body]) => [id, body])), comparison };
}

/** Returns the lines of each box of a kind, as a reader sees them. */
function boxesIn(topology: string, kind: string): string[][] {
  const boxes = topology.matchAll(new RegExp(`<g class="t-node t-${kind} .*?</g>`, 'gs'));
  return [...boxes]
    .filter(([box]) => !box.includes('t-virtual'))
    .map(([box]) => [...box.matchAll(/<text[^>]*>([^<]*)/g)].map(([, line]) => line));
}

test.each([
  ['patroni-sync+pooler', {}],
  ['rds-multi-az+replica', { replicas: 2 }],
  ['rds-multi-az+remote-replica', {}],
  ['aurora-serverless', {}],
  ['citus', {}, 9000],
  ['citus+own', {}],
  ['patroni-sync+pair+own', {}],
  ['patroni-sync+own', { sites: { count: 1 } }],
  ['patroni-sync+pooler+own', { sites: { count: 2 } }],
  ['patroni-sync+cache+own', { sites: { count: 3 } }],
])('the diagram of %s %j has the hosts of the table, bill and purchase', async (name, ...rest) => {
  const { sections, comparison } = await review([name], ...rest);
  const [{ figures, purchase }] = comparison.designs;
  const machines = boxesIn(sections.changes, 'server').map((lines) => lines.at(-1));
  expect(machines).toHaveLength(figures.servers);
  for (const machine of machines) {
    const count = machines.filter((each) => each === machine).length;
    expect(sections.alternatives).toContain(`${count} × ${machine}`);
  }

  const drawn = (kind: string) =>
    boxesIn(sections.changes, kind).filter(([, detail]) => !detail.startsWith('on the host of'));
  const others = ['proxy', 'pooler', 'cache', 'dcs'];
  const billed = figures.bill.filter(({ category }) =>
    /^(instances|compute|proxies|poolers|caches)$/.test(category),
  );
  const hosts = machines.length + others.flatMap(drawn).length;
  expect(new Set(billed.map(({ subject }) => subject)).size).toBe(hosts);
  if (!purchase) return;

  expect(purchase.server.count).toBe(machines.length);
  expect(machines[0]).toContain(`${purchase.server.cores} cores`);
  for (const role of others) {
    const line = purchase.lines.find((each) => each.role === role);
    expect(Number.parseInt(line?.buy, 10) || 0, role).toBe(drawn(role).length);
  }
});

test('the purchase for another design than the reviewed one follows the alternatives', async () => {
  const { sections } = await review(['rds-multi-az', 'single+own']);
  expect(sections.changes).toContain('<b>rds-multi-az</b>');
  expect(sections.purchase).toBeUndefined();
  expect(sections.alternatives).toContain('What to buy for single+own');
});
