/** Laws of `pgherd compare` on drawn questions. Each compares the answers to two questions. */
import { expect, test } from 'vitest';
import { builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { lawSeeds } from '../../scripts/shared/seeds.ts';
import { EXHAUSTIVE } from '../../scripts/tests/sample.ts';
import { compareDesigns } from '../../src/index.ts';
import { Random } from '../../src/kernel/index.ts';
import { loadScenario } from '../../src/run/load.ts';
import { isModelledSetting } from '../../src/sql/script/ignored-settings.ts';
import { ask, estimate } from './design-question.ts';

const SEEDS = lawSeeds(EXHAUSTIVE ? 20 : 3);

const IGNORED = [
  ['log_checkpoints', 'on'],
  ['log_min_duration_statement', '250ms'],
  ['log_line_prefix', '%m [%p] '],
  ['timezone', 'UTC'],
  ['track_io_timing', 'on'],
];

/** Returns a function that draws one of its arguments. */
function drawerOf(seed) {
  const random = new Random(`design laws ${seed}`);
  return (...choices) => choices[random.integer(0, choices.length - 1)];
}

const drawLoad = (draw) => ({
  workload: draw('web', 'shop', 'lookups'),
  load: draw('30/s', '200/s', '500/s', '1500/s'),
  data: draw('5GB', '50GB', '400GB'),
});

test.each(SEEDS)('a setting that the model ignores changes no estimate (seed %i)', async (seed) => {
  const draw = drawerOf(seed);
  const designs = [draw('rds', 'rds-multi-az', 'aurora'), draw('patroni', 'cloud-sql', 'single')];
  const question = { ...drawLoad(draw), designs };
  const [name, value] = draw(...IGNORED);
  const answerTo = async (asked) => {
    const { designs, recommendation, weights } = await estimate(asked);
    return { figures: designs.map(({ figures }) => figures), recommendation, weights };
  };

  expect(isModelledSetting(name)).toBe(false);
  expect(await answerTo({ ...question, postgresql: { [name]: value } })).toEqual(
    await answerTo(question),
  );
});

const LONG_TIMEOUTS = [
  ['idle_in_transaction_session_timeout', '10min'],
  ['statement_timeout', '30s'],
  ['lock_timeout', '5s'],
  ['idle_session_timeout', '1h'],
];

test.each(SEEDS)('a timeout that never fires changes no machine (seed %i)', async (seed) => {
  const draw = drawerOf(seed);
  const question = { ...drawLoad(draw), designs: [draw('rds', 'aurora', 'single')] };
  const [name, value] = draw(...LONG_TIMEOUTS);
  const hardwareFor = async (postgresql) => {
    const [{ figures }] = (await estimate({ ...question, ...(postgresql && { postgresql }) }))
      .designs;
    return [figures.machine, figures.disk, figures.monthly, figures.cpuUtilization];
  };
  expect(await hardwareFor({ [name]: value })).toEqual(await hardwareFor());
});

test.each(SEEDS)('an added site never removes an answer (seed %i)', async (seed) => {
  const draw = drawerOf(seed);
  const question = {
    ...drawLoad(draw),
    ...draw({}, { machine: '32 cores, 128GB, 3.84TB' }),
    ...draw(
      { survive: 'host', rpo: '0', rto: '2min' },
      { survive: 'host', rto: '1min' },
      { survive: 'zone', rto: '12h' },
      { survive: 'region' },
    ),
    slo: `latency.p99 < ${draw(20, 50, 200)}ms`,
  };
  const distance = draw('1ms', '4ms', '12ms', '30ms', '90ms');
  const isAnswered = [];
  for (const sites of [{ sites: '1' }, { sites: '2', distance }, { sites: '3', distance }]) {
    const { recommendation, designs } = await estimate({ ...question, ...sites });
    isAnswered.push(recommendation !== null);
    expect(new Set(designs.map(({ name }) => name)).size).toBe(designs.length);
  }
  expect(isAnswered, JSON.stringify({ question, distance })).toEqual(isAnswered.toSorted());
});

test.each(SEEDS)('a saved design keeps its sites (seed %i)', async (seed) => {
  const draw = drawerOf(seed);
  const sites = String(1 + (seed % 3));
  const place = sites === '1' ? { sites } : { sites, distance: draw('0.5ms', '2ms', '6ms') };
  const name = draw('patroni', 'patroni-sync', 'patroni-sync+pair');
  const designs = [`${name}+own${draw('', '', '+one-site+remote-replica')}`];
  const machine = '8 cores, 32GB, 960GB';
  const question = { workload: 'lookups', load: '20/s', data: '1GB', machine, designs, ...place };
  const [saved] = (await ask(question, { availability: false })).designs;
  const [run] = loadScenario(JSON.stringify(saved.scenario)).runs;
  const options = { designs, availability: false, scaling: false, sensitivity: false };
  const [again] = (await compareDesigns(run, builtInSimulator, options)).designs;

  const placesOf = ({ scenario: { network, servers }, figures }) => ({
    network,
    zones: Object.values(servers).map(({ zone }) => zone),
    recoveries: figures.review.map(({ loss, method, needsPerson }) => [loss, method, needsPerson]),
  });
  expect(placesOf(again)).toEqual(placesOf(saved));
});
