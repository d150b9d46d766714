/** What a comparison says beyond its table. Second comparisons and drills are the oracles. */
import { expect, test } from 'vitest';
import { compareDesigns, drill, loadScenario, localSimulator } from '../../src/index.ts';

const runOf = (more) =>
  loadScenario(`
duration: 5s
servers: {main: {}}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 4, rate: 100/s, run: simple-update}
${more}`).runs[0];

test('the load that is estimated to change the winner does so', async () => {
  const run = runOf('backup: {retention: 28d}\npostgresql: {wal_compression: off}');
  const options = { designs: ['rds', 'single+pooler'], availability: false };
  const compareAt = (load) => compareDesigns(run, localSimulator(), { load, ...options });
  const leadOf = ({ designs: [rds, own] }) => own.figures.monthly - rds.figures.monthly;
  const first = await compareAt(250);
  const days = first.designs.map(({ figures }) => figures.backupRetention / 86_400);
  expect(days).toEqual([28, 28]);
  const [{ winner, reversals }] = first.sensitivity;
  const reversal = reversals.find(({ varied }) => varied === 'load');
  expect([winner, reversal.winner]).toEqual(options.designs);
  const second = await compareAt(250 * reversal.value);
  expect(leadOf(second)).toBeLessThan(0);
});

test('a server without backups is less available than with them', async () => {
  const availabilityWith = async (backup) => {
    const options = { remedies: false, moments: 1 };
    return (await drill(runOf(`backup: ${backup}`), localSimulator(), options)).year.availability;
  };
  const [without, usual] = [await availabilityWith('off'), await availabilityWith('{}')];
  for (const end of ['least', 'typical', 'most']) expect(without[end]).toBeLessThan(usual[end]);
});
