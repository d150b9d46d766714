/** An answer's ladder and guesses, against questions that name a design or state a guess. */
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { DESIGNS, variationsOf } from '../../src/components/wiring/catalog.ts';
import { quickAnswer } from '../../src/player/designs/answer.ts';
import { renderComparisonHtml } from '../../src/report/designs/page.ts';
import { renderComparison } from '../../src/report/designs/terminal/text.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { levelOf } from '../../src/studies/designs/advice/ladder.ts';
import { isCandidate } from '../../src/studies/designs/winners.ts';
import { estimate } from './design-question.ts';

const textOf = (found) => renderComparison(found, plainStyle(100));
const designIn = ({ designs }, name) => designs.find((each) => each.name === name);
const bestIn = (found) => designIn(found, found.recommendation.design);

const QUESTIONS = [
  { load: '300/s', data: '80GB' },
  { load: '900/s', data: '400GB', region: 'us-central1', survive: 'zone', rpo: '0' },
  { load: '100/s', data: '20GB', region: 'eastus', survive: 'region' },
].map((each) => ({ ...each, cpuTime: 'typical' }));

test.each(sampleOf(QUESTIONS, 3))(
  'each rung is the cheapest of its level for %j',
  async (asked) => {
    const found = await estimate(asked, { showsAll: false });
    const { cloud } = bestIn(found).figures;
    const designs = DESIGNS.flatMap((each) => [each, ...variationsOf(each)])
      .filter((each) => !each.shards && !each.needsKubernetes && !each.hosting.vendor)
      .filter(({ isOnRequest }) => !isOnRequest)
      .filter(({ hosting }) => (hosting.cloud ?? cloud) === cloud)
      .flatMap(({ name }) => [name, `${name}+remote-backup`, `${name}+remote-replica`]);
    const passing = (await estimate({ ...asked, designs })).designs.filter(isCandidate);

    for (const { level, managed, selfManaged } of found.ladder) {
      for (const [entry, isSelfManaged] of [
        [managed, false],
        [selfManaged, true],
      ]) {
        const bills = passing
          .map(({ figures }) => figures)
          .filter((each) => levelOf(each) === level && each.isSelfManaged === isSelfManaged)
          .map(({ monthly }) => monthly);
        const shown = designIn(found, entry?.design)?.figures.monthly ?? Infinity;
        expect(shown, level).toBeLessThanOrEqual(1.01 * Math.min(...bills));
      }
    }
  },
);

test('the terminal, the review and the form have one ladder, whatever is estimated', async () => {
  const [brief, full] = [
    await estimate(QUESTIONS[0], { showsAll: false }),
    await estimate(QUESTIONS[0]),
  ];
  expect(brief.designs.length).toBeLessThan(full.designs.length);
  expect(textOf(brief)).toBe(textOf(full));

  const { ladder } = quickAnswer(full);
  // Only the form can run a design.
  const withoutButtons = ladder.replace(/<\/?button[^>]*>| Press a design to run it\./g, '');
  expect(renderComparisonHtml(full, new Map(), { version: '1' })).toContain(withoutButtons);
  const pricesIn = (text) => text.match(/\+?\$[\d,]+/g);
  expect(pricesIn(ladder)).toEqual(pricesIn(textOf(full).split('\n\n')[1]));
});

test('a named design that loses commits is joined by its synchronous variation', async () => {
  const asked = { designs: ['cloudnative-pg'], load: '50/s', survive: 'host' };
  const { designs } = await estimate({ ...asked, rpo: '0' });
  expect(designs.map((each) => [each.name, isCandidate(each)])).toEqual([
    ['cloudnative-pg', false],
    ['cloudnative-pg+sync', true],
  ]);
  expect((await estimate({ ...asked, rpo: '1min' })).designs).toHaveLength(1);
});

test.each([
  [
    'working-set',
    { cpu: '60%', meanLoad: '10%', designs: ['aurora-serverless'] },
    { workingSet: '5%' },
  ],
  ['hidden-demand', { cpu: '96%', designs: ['rds-multi-az'] }, { utilization: '65%' }],
])(
  'the price without the guess %s is that of a question which states it',
  async (name, more, stated) => {
    const asked = { server: 'db.m5.2xlarge', service: 'rds-multi-az', data: '100GB', ...more };
    const [guessed, known] = [await estimate(asked), await estimate({ ...asked, ...stated })];
    const { monthly } = guessed.guesses.find(({ guess }) => guess === name);

    expect(monthly).toBeCloseTo(bestIn(known).figures.monthly, 0);
    expect(known.guesses.map(({ guess }) => guess)).not.toContain(name);
    for (const bill of [monthly, bestIn(guessed).figures.monthly])
      expect(textOf(guessed)).toContain(`$${Math.round(bill).toLocaleString('en-US')} a month`);
  },
);

test.each([
  [{ rto: '2h', rpo: '20s' }, ['lag']],
  [{ rto: '20min', rpo: '5min' }, ['response']],
  [{ rto: '20min', rpo: '20s' }, ['lag', 'response']],
])('an assumption that rejects every design for %j is named with its key', async (limits, keys) => {
  const asked = { designs: ['rds-multi-az'], load: '100/s', survive: 'region', ...limits };
  const refused = await estimate(asked);
  const settings = [...textOf(refused).matchAll(/--set\s+drill\.(\w+)=(\w+)/g)];
  expect(refused.recommendation).toBeNull();
  expect(settings.map(([, key]) => key)).toEqual(keys);

  const drill = Object.fromEntries(settings.map(([, key, value]) => [key, value]));
  const { design } = refused.shorterLag ?? refused.quickerResponse;
  expect((await estimate({ ...asked, drill })).recommendation.design).toBe(design);
});

test('without zones, a lost zone takes the whole location, and needs a remote copy', async () => {
  const asked = { region: 'fsn1', load: '50/s', cpuTime: 'typical' };
  const rowOf = (found, wanted) => bestIn(found).figures.review.find(({ loss }) => loss === wanted);
  const [plain, required] = [
    await estimate({ ...asked, rpo: '0' }, { showsAll: false }),
    await estimate({ ...asked, survive: 'zone' }, { showsAll: false }),
  ];

  expect(plain.requiredSurvival.loss).toBe('host');
  expect(rowOf(plain, 'zone').method).toBe('none');
  expect(textOf(plain)).toMatch(/a\s+witness\s+and\s+2\s+proxies/);
  expect(required.recommendation.design).toContain('+remote-');
  expect(rowOf(required, 'zone').downtime).toEqual(rowOf(required, 'region').downtime);
});

test('a serverless design keeps the memory that a machine needs for the same data', async () => {
  const found = await estimate({ designs: ['aurora-serverless'], load: '5/s', data: '2TB' });
  // An ACU has 2 GB, and a TB of data needs 4 GB.
  expect(bestIn(found).figures.sizes.least).toBe(4);
});

test('no managed design on the ladder has a lower SLA than is required', async () => {
  const asked = { region: 'eastus', load: '100/s', cpuTime: 'typical', availability: 0.9999 };
  const found = await estimate(asked, { showsAll: false });
  const managed = found.ladder.flatMap((rung) => designIn(found, rung.managed?.design) ?? []);
  expect(Math.min(...managed.map(({ figures }) => figures.sla.availability))).toBe(0.9999);
});

test('today’s service keeps the choice among named designs in its cloud', async () => {
  const found = await estimate({
    service: 'cloud-sql-single',
    designs: ['cloud-sql-single', 'neon'],
  });
  expect(found.recommendation.design).toBe('cloud-sql-single');
});

test('a design whose synchrony is set off is not lossless', async () => {
  const overrides = ['patroni.synchronous_mode=off'];
  const found = await estimate({ designs: ['patroni-sync'], load: '50/s' }, { overrides });
  expect(levelOf(bestIn(found).figures)).toBe('lossy-failover');
});
