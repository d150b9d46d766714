/** The user's sites decide the zones, the round trips and the recoveries of a design. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { addOwnPrices } from '../../src/components/wiring/own-prices.ts';
import { compareDesigns } from '../../src/index.ts';
import { answerText } from '../../src/report/designs/answer.ts';
import { renderComparisonHtml } from '../../src/report/designs/page.ts';
import { questionText } from '../../src/report/designs/question.ts';
import { reviewRows } from '../../src/report/designs/review.ts';
import { yearNote } from '../../src/report/designs/table.ts';
import { loadScenario } from '../../src/run/load.ts';
import { readInputs, wishesOf } from '../../src/studies/designs/inputs/inputs.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';
import { drill } from '../../src/studies/drill/drill.ts';

const application = { ...DEFAULT_APPLICATION, load: 50, dataBytes: 2 ** 30 };

function compare(texts, options = {}) {
  const { value } = readInputs({ machine: '4 cores, 16GB, 3.84TB', ...texts }, String);
  return compareDesigns(applicationRun(application), builtInSimulator, {
    ...{ application, designs: ['patroni-sync+own'], scaling: false, availability: false },
    ...{ isEstimate: true, ...wishesOf(value, undefined), ...options },
  });
}

const recoveriesIn = ({ designs }) =>
  Object.fromEntries(
    designs[0].figures.review.map((row) => [row.loss, [row.method, row.canLoseCommits]]),
  );

test.each([
  ['1', 'restore', /no failover survives/],
  ['2', 'repair', /witness in a third site.*in different sites.*`nosync`/],
  ['3', 'failover', /4 cores, 16GB, 3.84TB NVMe each/],
])('with %s sites, a lost one takes a %s, as in a run', async (sites, method, advice) => {
  const [estimate, run] = [
    await compare({ sites }),
    await compare({ sites }, { isEstimate: false }),
  ];
  expect(recoveriesIn(run).zone[0]).toBe(method);
  expect(recoveriesIn(estimate)).toEqual(recoveriesIn(run));
  const [design] = run.designs;
  expect(Object.keys(design.scenario.network.zones)).toHaveLength(Number(sites));
  expect(answerText(run)).toMatch(advice);
  const texts = [questionText(run), reviewRows(design, null), design.summary, run.assumptions];
  expect(texts.join()).not.toMatch(/zone|region|us-east|on-demand/);
});

test.each([
  ['1', ['zone']],
  ['2', []],
])('with %s sites, the losses %j need a spare machine', async (sites, losses) => {
  const { review } = (await compare({ sites })).designs[0].figures;
  expect(review.filter((row) => row.needsSpare).map((row) => row.loss)).toEqual(losses);
});

test('the availability and the drill of a lone server need the spare too', async () => {
  const options = { designs: ['single+own'], availability: true };
  const { designs } = await compare({}, options);
  const clients = { app: { rate: '5/s', count: 1, run: 'simple-update' } };
  const saved = { servers: { pg1: {} }, backup: {}, workload: { pgbench: { scale: 1 }, clients } };
  addOwnPrices(saved);
  const [run] = loadScenario(JSON.stringify(saved)).runs;
  const { review } = await drill(run, builtInSimulator, {
    moments: 1,
    remedies: false,
    only: ['host'],
  });

  expect(yearNote(designs)).toContain('availability holds only if a spare machine');
  expect(review.find(({ loss }) => loss === 'host').needsSpare).toBe(true);
});

test('a synchronous commit waits for one round trip between the sites', async () => {
  const commitAt = async (distance) =>
    (await compare({ sites: '2', distance })).designs[0].figures.commitLatency;
  expect((await commitAt('1000km')) - (await commitAt('5ms'))).toBeCloseTo(0.01, 3);
});

test('a quote alone implies designs on it, and the sites are then an assumption', async () => {
  const { designs, assumed, recommendation } = await compare({}, { designs: undefined });
  expect(designs.filter(({ name }) => !name.includes('+own'))).toEqual([]);
  expect(recommendation.design).toBe('patroni-sync+pair+own');
  expect(assumed.map(({ code }) => code)).toEqual(
    expect.arrayContaining(['sites', 'site-distance']),
  );
});

test.each([
  { sites: '0' },
  { sites: '2.5' },
  { distance: '40' },
  { distance: '500m' },
  { sites: '1', distance: '4km' },
])('refuses %o', (texts) => {
  expect(readInputs(texts, String).ok).toBe(false);
});

test('the cores of own machines are not called vCPUs', async () => {
  const hardware = { db: { cores: 4, memory: '16GB', price: 100 } };
  const options = { application, designs: ['single+own'], scaling: false, isEstimate: true };
  const all = [
    await compareDesigns(applicationRun(application, { hardware }), builtInSimulator, options),
    await compareDesigns(applicationRun(application), builtInSimulator, options),
    await compare({}),
  ];
  for (const comparison of all) {
    const page = renderComparisonHtml(comparison, new Map(), { version: '0' });
    expect(page.match(/.{0,40}vCPU/g)).toBeNull();
  }
});
