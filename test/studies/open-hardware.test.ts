/** Which entries of `hardware` can be open, and what a choice writes. */
import { expect, test } from 'vitest';
import { hostingOf } from '../../src/components/wiring/catalog.ts';
import { SELF_MANAGED } from '../../src/components/wiring/hosting.ts';
import { findInstance } from '../../src/hardware/presets/instances.ts';
import { GIB } from '../../src/hardware/sizes.ts';
import { machineOf } from '../../src/scenario/server-machine.ts';
import { withOfferFor } from '../../src/studies/choose/machines.ts';
import { chooseOpenHardware } from '../../src/studies/choose/open/choose.ts';
import { openEntryOf } from '../../src/studies/choose/open/entry.ts';
import { prepareOrThrow } from '../../src/studies/experiments/executor.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { sizeSectionOf } from '../../src/studies/review/size-section.ts';
import { load } from '../scenario/support.ts';

const FILE = `size: {hardware: [reports]}
network: {zones: {a: office, b: us-east-1}, rtt: {office~us-east-1: 10ms}}
hardware: {db: {cores: 8, memory: 64GB}, reports: {}}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: reports, standby_of: pg1}
workload: {clients: {app: {rate: 10/s}}}
`;

const runWith = (...set: string[]) => load(FILE, { set }).runs[0];

test.each([
  ['network.zones.b=office', /pg2 is in office.*give hardware.reports its cores, memory/],
  ['hardware.reports.price=300', /pg2 is priced as your own machine/],
  ['servers.pg2.hardware=db', /named reports; name one of db$/],
])('with %s, the key is refused at its line', async (set, why) => {
  const { problems } = await chooseOpenHardware(runWith(set), null).catch((thrown) => thrown);
  expect(problems).toMatchObject([{ line: 1, why: expect.stringMatching(why) }]);
});

test('only one entry can be open', () => {
  expect(() => openEntryOf(runWith('size.hardware=[db, reports]'))).toThrow(/only one entry/);
});

test('a file without the key is returned without a run', async () => {
  const run = runWith('size=null');
  expect(await chooseOpenHardware(run, null)).toEqual({ run });
});

test('the key does not narrow the choices of other searches', () => {
  expect(sizeSectionOf(runWith().values)).toBe(null);
});

test.each([
  [[], 8 * GIB],
  [['postgresql.shared_buffers=2GB'], 2 * GIB],
  [['servers.pg2.postgresql.shared_buffers=3GB'], 3 * GIB],
  [['servers.pg1.postgresql.shared_buffers=3GB'], 8 * GIB],
])('with %j, runs and estimates change only the open entry', async (set, buffers) => {
  const run = runWith(...set);
  const entry = openEntryOf(run);
  const offer = { instance: 'r7g.xlarge', disk: null };
  const hardware = { hosting: SELF_MANAGED, instance: findInstance(offer.instance), disk: null };
  const loaded = await prepareOrThrow(localSimulator(), { run, hardware: { ...hardware, entry } });
  const figures = (scenario, name: string) => [
    machineOf(scenario, name).memoryBytes,
    scenario.servers.get(name).settings.shared_buffers,
  ];
  for (const scenario of [loaded.scenario, withOfferFor(entry, run, SELF_MANAGED, offer)]) {
    expect(figures(scenario, 'pg1')).toEqual(figures(run.scenario, 'pg1'));
    expect(figures(scenario, 'pg2')).toEqual([32 * GIB, buffers]);
  }
});

test('on Aurora, the parameter group sizes the buffers of the chosen machine', async () => {
  const aurora = (more: string) =>
    load(`design: aurora-single\nworkload: {clients: {app: {rate: 10/s}}}\n${more}`).runs[0];
  const run = aurora('size: {hardware: [db]}\nhardware: {db: {}}');
  const written = aurora('hardware: {db: {instance: db.r7g.4xlarge}}');
  const hardware = {
    ...{ hosting: hostingOf('aurora'), instance: findInstance('db.r7g.4xlarge'), disk: null },
    entry: openEntryOf(run),
  };
  const chosen = await prepareOrThrow(localSimulator(), { run, hardware });
  const buffersOf = ({ scenario }) => scenario.servers.get('pg1').settings.shared_buffers;
  expect(buffersOf(chosen)).toBe(buffersOf(written));
});
