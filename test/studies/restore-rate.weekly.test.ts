/** The rate of a restore follows the chosen machine, and an assumed one is named if it decides. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { renderComparison } from '../../src/report/designs/terminal/text.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import {
  applicationToday,
  poseOnServer,
  readInputs,
  wishesOf,
} from '../../src/studies/designs/inputs/inputs.ts';
import { findRow } from '../../src/studies/designs/winners.ts';

const MIB = 2 ** 20;

async function ask(texts, designs, more = {}, isEstimate = true) {
  const inputs = readInputs(texts, String).value;
  const posed = await poseOnServer(inputs, applicationToday(inputs).value, designs, new Map());
  const { application, scenario, today } = posed.value;
  const run = applicationRun(application, { ...scenario, ...more });
  const asked = { application, designs, isEstimate, scaling: false, sensitivity: false };
  return compareDesigns(run, builtInSimulator, { ...asked, ...wishesOf(inputs, today) });
}

const rowOf = ({ designs }, loss) => findRow(designs[0].figures, loss);
const textOf = (found) => renderComparison(found, plainStyle(100)).replace(/\s+/g, ' ');

test.each(['single+own', 'single'])(
  '%s meets its RTO at the rate shown, and no less',
  async (name) => {
    const drill = { survive: { loss: 'zone', rto: '5h' } };
    const askAt = (rate) =>
      ask({ load: '100/s', data: '3TB' }, [name], {
        drill,
        ...(rate && { backup: { restore_throughput: `${rate / MIB}MB/s` } }),
      });
    const assumed = await askAt();
    expect(assumed.recommendation).toBeNull();
    // The cheapest instance in the cloud writes more slowly than the assumed rate.
    expect(rowOf(assumed, 'zone').basis.downtime).toBe(
      name === 'single' ? 'calculated' : 'assumed',
    );
    const { design, bytesPerSecond, monthly } = assumed.fasterRestore;
    expect(textOf(assumed)).toContain(`backup.restore_throughput=${bytesPerSecond / MIB}MB/s`);

    const given = await askAt(bytesPerSecond);
    expect(given.recommendation.design).toBe(design);
    expect(given.designs[0].figures.monthly).toBe(monthly);
    expect(rowOf(given, 'zone').basis.downtime).toBe('calculated');

    const slower = await askAt(bytesPerSecond - 50 * MIB);
    expect([slower.recommendation, slower.fasterRestore]).toEqual([null, undefined]);
  },
);

test('a crowded first screen names the rate on which its restore rests', async () => {
  const load = { workload: 'lookups', load: '11600/s', reads: '97%', data: '3TB' };
  const found = await ask({ ...load, sites: '1', survive: 'host', rto: '60s', rpo: '0' });
  expect(textOf(found)).toMatch(/A restore is assumed to run at .*backup.restore_throughput/);
});

test('an estimate restores as fast as a run on the same disk', async () => {
  const texts = { load: '300/s', reads: '90%', data: '3TB', region: 'us-east1' };
  const [estimated, run] = await Promise.all(
    [true, false].map((isEstimate) => ask(texts, ['cloud-sql-single'], {}, isEstimate)),
  );
  expect(estimated.designs[0].figures.disk).toBe(run.designs[0].figures.disk);
  const [one, other] = [estimated, run].map((each) => rowOf(each, 'mistake').downtime.worst);
  expect(one / other).toBeCloseTo(1, 1);
});

test('one remote replica loses the same data after a zone and after the region', async () => {
  const drill = { survive: { loss: 'region', rto: '1h' } };
  const found = await ask({ region: 'eastus' }, ['azure-single+remote-replica'], { drill });
  const [zone, region] = ['zone', 'region'].map((loss) => rowOf(found, loss));
  expect([zone.method, zone.lostSeconds.worst]).toEqual(['promotion', region.lostSeconds.worst]);
});
