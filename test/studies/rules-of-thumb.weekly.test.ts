/** No rule of thumb or assumption replaces a server that suffices, or hides a design. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { answerText } from '../../src/report/designs/answer.ts';
import { designHeadline } from '../../src/report/designs/changes/headline.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import {
  applicationToday,
  poseOnServer,
  readInputs,
  wishesOf,
} from '../../src/studies/designs/inputs/inputs.ts';
import { leadersOf } from '../../src/studies/designs/winners.ts';

const outlines = new Map();

async function ask(texts, designs, drill) {
  const inputs = readInputs(texts, String).value;
  const posed = await poseOnServer(inputs, applicationToday(inputs).value, designs, outlines);
  const { application, scenario, today } = posed.value;
  const run = applicationRun(application, { ...scenario, ...(drill && { drill }) });
  const asked = {
    application,
    designs,
    meanLoad: application.meanLoad,
    ...wishesOf(inputs, today),
  };
  return compareDesigns(run, builtInSimulator, {
    ...asked,
    outlines,
    isEstimate: true,
    scaling: false,
  });
}

// The baseline of this class is 20%, and the target at the peak is 65%.
test.each([
  [15, 100],
  [25, 100],
  [50, 30],
  [50, 50],
  [80, 10],
])('a burstable server at %d percent CPU, with a mean of %d percent of that', async (cpu, mean) => {
  const server = 'db.t4g.small';
  const found = await ask({ server, cpu: `${cpu}%`, meanLoad: `${mean}%`, data: '5GB' }, ['rds']);
  const suffices = cpu < 65 && (cpu * mean) / 100 < 20;
  expect(found.designs[0].figures.machine === server).toBe(suffices);
  expect(answerText(found).startsWith(`Today’s ${server} suffices`)).toBe(suffices);
});

test.each([
  ['db.m6g.large', 'rds', '55%'],
  ['db.t3.medium', 'rds', '15%'],
  ['db.t4g.medium', 'aurora', '10%'],
  ['B_Standard_B2s', 'azure-single', '10%'],
])('%s on %s is not replaced by a dearer machine', async (server, service, cpu) => {
  const { today, designs } = await ask({ server, service, cpu, data: '20GB' }, [service]);
  expect(designs[0].figures.monthly).toBeLessThan(today.monthly + 0.5);
});

test('a dearer design says what it buys, and growth can outrun today’s server', async () => {
  const [texts, designs] = [{ server: 'db.m6g.large', cpu: '55%' }, ['rds', 'rds-multi-az']];
  const found = await ask(texts, designs);
  expect(answerText(found)).toMatch(/Today’s \S+ suffices/);
  expect(designHeadline(found, null)[0]).toMatch(
    /`rds-multi-az` costs about \$\d+ a month more than today’s server.* downtime falls/,
  );
  expect(answerText(await ask({ ...texts, growth: '2x/year' }, designs))).toMatch(
    /Today’s \S+ does not suffice/,
  );
});

test('a machine that passes when it is named is not passed over for its memory', async () => {
  const billed = async (more) => {
    const found = await ask({ load: '800/s', workingSet: '30%', ...more }, ['rds-multi-az']);
    return { ...found.designs[0].figures, moreMemory: found.moreMemory };
  };
  const { machine } = await billed({ data: '425GB' });
  const named = await billed({ data: '429GB', instance: machine });
  const chosen = await billed({ data: '429GB' });
  expect(named.hasMargin).toBe(true);
  expect(chosen.monthly).toBeLessThanOrEqual(named.monthly);
  expect(chosen.moreMemory.memoryBytes).toBeGreaterThanOrEqual(0.15 * 429 * 2 ** 30);
});

test('a design qualifies at the response time and price shown, and no later', async () => {
  const survive = { loss: 'region', rto: '30min' };
  const askWith = (more) =>
    ask({ load: '500/s', region: 'europe-west1' }, ['cloud-sql', 'two-regions'], {
      survive,
      ...more,
    });
  const { design, response, monthly } = (await askWith({})).quickerResponse;
  const billOf = ({ recommendation, designs }) =>
    recommendation?.design === design
      ? designs.find(({ name }) => name === design).figures.monthly
      : Number.POSITIVE_INFINITY;
  expect(billOf(await askWith({ response: `${response}s` }))).toBe(monthly);

  // The search may make up for the minute with hardware that recovers sooner.
  const late = await askWith({ response: `${response + 60}s` });
  expect(billOf(late)).toBeGreaterThan(monthly);
  expect(late.quickerResponse).toBeUndefined();
});

test('a limit on disasters is met by a remote copy in the user’s cloud', async () => {
  const drill = { disaster: { rto: '1h' }, accept: ['mistake', 'total-loss'] };
  const [best] = leadersOf(await ask({ load: '300/s', region: 'us-central1' }, undefined, drill));
  expect(best.figures).toMatchObject({ cloud: 'gcp', lostCommits: 0, isSelfManaged: false });
});

test('a burstable type that just misses the target with its credits is named', async () => {
  // Only a narrow band of loads is a near miss, and it moves with the costs.
  let miss = null;
  for (let load = 40; load < 120 && !miss?.isCredits; load = Math.ceil(1.05 * load))
    miss = (await ask({ load: `${load}/s`, data: '2GB' }, ['rds'])).nearMiss;

  expect(miss.isCredits).toBe(true);
  expect(miss.machine).toMatch(/^db\.t/);
  expect(miss.cpu).toBeLessThan(miss.utilization);
});

test.each([
  ['azure-single', 'eastus', true],
  ['cloud-sql-single', 'us-east1', true],
  ['aurora', 'us-east-1', false],
  ['azure', 'eastus', false],
  ['azure-single+replica', 'eastus', false],
])('an idle %s is burstable if that is sold for production', async (name, region, isSold) => {
  const [found] = (await ask({ load: '1/s', data: '100MB', region }, [name])).designs;

  expect(found.figures.isBurstable).toBe(isSold);
  expect(/burstable|shared/i.test(JSON.stringify(found.warningDetails))).toBe(isSold);
});

test('the default latency limit does not reject a named machine', async () => {
  const found = await ask({ instance: 'db-custom-2-7680', load: '115/s' }, ['cloud-sql']);

  expect(found.designs[0].reason).toBeNull();
  expect(answerText(found)).toMatch(/p99 of \d+ ms at the peak/);
});
