/** The oracle is the scenario from which the lab wrote the imported files. */
import { mkdirSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { readAllSources } from '../../src/cli/import/folder.ts';
import { Random } from '../../src/kernel/index.ts';
import { runOf } from '../../validation/rehearse/rehearsal.ts';
import { importTexts, Workspace } from './harness.ts';
import { drawCluster, type Files, LAYOUTS, labHosts } from './lab-files.ts';

const work = new Workspace();
const SEEDS = [1, 2, 3, 4];
const byHost = LAYOUTS['a folder for each host'];

function folderOf(files: Files): string {
  const name = `f${readdirSync(work.folder).length}`;
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(work.path(`${name}/${path}`)), { recursive: true });
    work.write(`${name}/${path}`, text);
  }
  return work.path(name);
}

async function importFolder(files: Files) {
  const { scenario, notes } = await importTexts({}, readAllSources([folderOf(files)]));
  return { ...parse(scenario), unread: notes.flatMap(({ unread }) => unread?.what ?? []) };
}

/** Returns the facts that the files state. They give no zones, and no present primary. */
function factsOf({ servers, patroni, brain, store, haproxy, pgbouncer, workload }, names = {}) {
  const rename = (name) => names[name] ?? name;
  const renameIn = (map) =>
    JSON.parse(JSON.stringify(map), (key, value) =>
      /^(?:replicatefrom|server|name)$/.test(key) ? rename(value) : value,
    );
  const members = [...servers.values()].map(({ name, tags, settings }) => [
    rename(name),
    [
      renameIn(tags),
      settings.synchronous_commit,
      settings.wal_sender_timeout,
      brain?.nodes?.get(name),
    ],
  ]);
  const { connect } = workload.clients.get('app');
  return {
    members: Object.fromEntries(members),
    manager: (patroni ?? brain).settings,
    hasWitness: Boolean(brain?.witness),
    voters: store?.members.length,
    proxy: haproxy && [haproxy.settings, haproxy.backups.map(rename).toSorted()],
    poolers: [...pgbouncer.values()].map(({ target, settings }) => [renameIn(target), settings]),
    route: haproxy ? connect : connect.kind,
  };
}

/** Returns the services' names by their members', where no other server has the same name. */
function serverNames(hosts, files: Files) {
  const services = Object.keys(files)
    .filter((path) => path.endsWith('compose.yml'))
    .flatMap((path) => Object.keys(parse(files[path]).services));
  const nameIn = (own: Files) =>
    parse(own['patroni.yml'] ?? '')?.name ?? /node_name = '?(\w+)/.exec(own['repmgr.conf'])?.[1];
  const pairs = hosts.map((host) => [nameIn(host.files), host.service]).filter(([name]) => name);
  const isRun = ([, service]) => services.filter((each) => each === service).length === 1;
  const remote = pairs.filter((pair) => !isRun(pair)).map(([name]) => name);
  return Object.fromEntries(pairs.filter((pair) => isRun(pair) && !remote.includes(pair[1])));
}

async function expectRoundTrip(manager, layout: string, seed: number): Promise<void> {
  const random = new Random(`${layout}/${seed}`);
  const drawn = drawCluster(random, manager);
  const hosts = labHosts(drawn, random, seed % 2 === 0);
  const files = LAYOUTS[layout](hosts);
  const { unread, ...values } = await importFolder(files);
  const { scenario } = runOf(values);
  expect(factsOf(scenario)).toEqual(factsOf(drawn, serverNames(hosts, files)));
  expect(unread).toEqual([]);
  const servers = [...scenario.servers.values()];
  const arbiter = scenario.brain?.monitor ?? scenario.brain?.witness ?? [];
  const places = servers.map(({ host }) => host).concat(arbiter);
  const machines = new Set(places.map((host) => scenario.hosts.get(host).host));
  expect(machines.size).toBe(layout.startsWith('one machine') ? 1 : places.length);
  expect(servers.find(({ standbyOf }) => standbyOf === null).tags.nofailover).toBeFalsy();
}

describe.each(Object.keys(LAYOUTS))('with %s', (layout) => {
  test.each(SEEDS)('Patroni cluster %i comes back', (seed) =>
    expectRoundTrip('patroni', layout, seed),
  );

  test.each(SEEDS)('repmgr cluster %i comes back', (seed) =>
    expectRoundTrip('repmgr', layout, seed),
  );

  // The lab configures a keeper by its command, which only a Compose file can hold.
  if (/a folder|one host/.test(layout)) return;
  test.each(SEEDS)('pg_auto_failover cluster %i comes back', (seed) =>
    expectRoundTrip('pg_auto_failover', layout, seed),
  );
});

test.each([
  ['10.0.0.1', true],
  ['10.0.0.2', false],
])("Bitnami's nodes on two hosts join if they name one primary (%s)", async (primary, joins) => {
  const file = (number: number, REPMGR_PRIMARY_HOST: string) => {
    const own = { REPMGR_NODE_NAME: `pg-${number}`, REPMGR_NODE_NETWORK_NAME: `10.0.0.${number}` };
    const environment = { ...own, REPMGR_PRIMARY_HOST };
    return stringify({ services: { db: { image: 'bitnami/postgresql-repmgr', environment } } });
  };
  const result = importFolder({
    'a/compose.yml': file(2, primary),
    'b/compose.yml': file(1, '10.0.0.1'),
  });
  if (!joins) return expect(result).rejects.toThrow('2 clusters');
  const { servers, hosts } = await result;
  expect(servers['pg-2'].standby_of).toBe('pg-1');
  expect(hosts?.machine).toBeUndefined();
});

function pairOfServers() {
  const random = new Random('pair');
  const servers = { a: {}, b: { standby_of: 'a' } };
  const haproxy = { 'on-marked-down': 'shutdown-sessions' };
  const hosts = labHosts(drawCluster(random, 'patroni', { servers, haproxy }), random, false);
  return hosts.map((host, index) => ({ ...host, service: `s${index}` }));
}

test.each([
  ['nothing', (line) => line, [0]],
  ['the checked port', (line) => line.replace('port 8008', 'port 8009'), [1]],
  ['the port of Postgres', (line) => line.replace(':5432', ':5439'), [1, 3]],
  ['the address', (line) => line.replaceAll(/\d+(?:\.\d+){3}/g, '192.0.2.9'), [1, 3]],
  ['the list', () => '', [1]],
])("a drill judges a failover with %s broken in the standby's route", async (_, edit, statuses) => {
  const files = byHost(pairOfServers());
  const path = Object.keys(files).find((each) => each.endsWith('haproxy.cfg'));
  const folder = folderOf({ ...files, [path]: files[path].replace(/server .*\n$/, edit) });
  const options = '--failure host:a --rto 2min --moments 1 --no-remedies --jobs 1'.split(' ');
  const { status, stdout, stderr } = await work.pgherd('drill', folder, ...options);
  expect(statuses, stdout + stderr).toContain(status);
});

test("the files of one host get the other members from HAProxy's list", async () => {
  const hosts = pairOfServers().filter(({ files }) => !files['patroni.yml']?.includes('"b"'));
  const { servers } = await importFolder(LAYOUTS['a Compose file for one host'](hosts));
  expect(Object.values(servers).map(({ standby_of }) => standby_of)).toEqual([
    undefined,
    hosts.find(({ files }) => 'patroni.yml' in files).service,
  ]);
});

test("etcd's peers run beside the members that have their addresses", async () => {
  const hosts = pairOfServers();
  const files = LAYOUTS['a Compose file for one host'](hosts);
  const [a, b] = hosts.filter((each) => 'patroni.yml' in each.files);
  const path = `${a.service}/compose.yml`;
  const peers = `x=http://${a.address}:2380,y=http://${b.address}:2380`;
  const dcs = { image: 'etcd', command: `etcd --name x --initial-cluster ${peers}` };
  files[path] = stringify({ services: { ...parse(files[path]).services, dcs } });
  expect((await importFolder(files)).etcd.members[1]).toEqual({ name: 'y', host: 'b' });
});

test('a file that several services mount gives its tags to each', async () => {
  const service = (name: string) => ({
    image: 'patroni',
    environment: { PATRONI_NAME: name },
    volumes: ['./patroni.yml:/etc/patroni.yml'],
  });
  const { servers } = await importFolder({
    'compose.yml': stringify({ services: { x: service('a'), y: service('b') } }),
    'patroni.yml': 'scope: s\nname: unused\ntags: {nosync: true}\n',
  });
  expect(servers).toMatchObject({ a: { tags: { nosync: true } }, b: { tags: { nosync: true } } });
});

test('a member that matches no service is left over', async () => {
  const { unread } = await importFolder({
    'compose.yml': stringify({ services: { x: { image: 'patroni' }, y: { image: 'patroni' } } }),
    'patroni.yml': 'scope: s\nname: z\ntags: {nofailover: true}\n',
  });
  expect(unread.join()).toContain('the member z');
});

test('projects whose repmgr.conf names no cluster are joined with a warning', async () => {
  const db = { image: 'postgres:17', volumes: ['./repmgr.conf:/etc/repmgr.conf'] };
  const files = [1, 2].flatMap((n) => [
    [`h${n}/compose.yml`, stringify({ services: { db } })],
    [`h${n}/repmgr.conf`, `node_id=${n}\nnode_name=n${n}\nconninfo='host=10.0.0.${n}'\n`],
  ]);
  const sources = readAllSources([folderOf(Object.fromEntries(files))]);
  const { scenario } = await importTexts({}, sources);
  expect(Object.keys(parse(scenario).servers)).toEqual(['n1', 'n2']);
  expect(sources.folders[0].warnings.join()).toContain('taken to be one cluster');
});
