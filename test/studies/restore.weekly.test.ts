import { describe, expect, test } from 'vitest';
import { loadScenario, simulate } from '../../src/index.ts';
import { estimateRestores } from '../../src/studies/failover/restore.ts';
import { restoreScenario } from '../../src/studies/failover/restore-scenario.ts';

const scenario = (lines, { scale = 1, rate = 20 } = {}) => `
${lines}
workload:
  pgbench: {scale: ${scale}}
  transactions: {write: {builtin: simple-update}}
  clients: {app: {count: 4, rate: ${rate}/s, run: write}}
`;

function simulated(text) {
  const loaded = loadScenario(text);
  expect(loaded.problems).toBeUndefined();
  const [run] = loaded.runs;
  const result = simulate(run);
  expect(result.lawsBroken).toEqual([]);
  return { run, result };
}

async function estimated(lines, load) {
  const { run, result } = simulated(scenario(`duration: 4s\nwarmup: 1s\n${lines}`, load));
  return { run, result, restores: estimateRestores(run, result) };
}

const SERVER = 'servers: {pg1: {}}';
const codesOf = ({ warnings }) => warnings.map(({ code }) => code);

describe('the estimate of a restore', () => {
  test('agrees with a simulated one after several checkpoint cycles', async () => {
    const design = `${SERVER}
hardware: {db: {instance: m7g.large}}
postgresql: {checkpoint_timeout: 30s}
backup: {every: 122s, archive_timeout: 20s, provisioning: 0s, restore_throughput: 60MB/s}`;
    const load = { scale: 20, rate: 250 };
    const { restores } = await estimated(design, load);
    const faults = 'faults: [{at: 121.9s, crash: pg1}, {at: 123s, restore: pg1}]';
    const { result } = simulated(scenario(`duration: 150s\n${design}\n${faults}`, load));
    const real = result.metrics['outage.write'] - 1.1;
    const { least, worst } = restores.afterTotalLoss.seconds;
    expect(Math.abs(worst - real) / (real - least)).toBeLessThan(0.25);
  });

  test('of the loss follows from archive_timeout, or from the age of the backup', async () => {
    const archived = await estimated(`${SERVER}\nbackup: {archive_timeout: 10s}`);
    const upload = 0.1 + 2 ** 24 / 100e6;
    const { lostSeconds } = archived.restores.afterTotalLoss;
    expect(lostSeconds).toEqual({ least: upload, typical: upload + 5, worst: upload + 10 });
    expect(archived.restores.afterMistake.lostSeconds.worst).toBe(0);
    const { restores } = await estimated(`${SERVER}\nbackup: {every: 1h, wal_archiving: off}`);
    expect(restores.afterMistake.lostSeconds).toEqual({ least: 0, typical: 1800, worst: 3600 });
    expect(restores.afterMistake.seconds.worst).toBe(restores.afterMistake.seconds.least);
  });

  test('is limited by the network, and by an archive slower than the load', async () => {
    const { restores, result } = await estimated(`${SERVER}
hardware: {db: {network: 80Mbit}}
archive: {throughput: 10kB/s}
backup: {provisioning: 1min, archive_timeout: 0s, copy_to: eu-west-1}`);
    const { seconds, lostSeconds } = restores.afterTotalLoss;
    const data = result.metrics['servers.pg1.backup.data_size'];
    const slowdown = result.metrics['servers.pg1.backup.wal_rate'] / 10_240;
    expect(seconds.least).toBeCloseTo(60 + data / 10_240);
    expect(slowdown).toBeGreaterThan(2);
    expect((seconds.worst - seconds.least) / 86_400 / slowdown).toBeCloseTo(1, 1);
    expect(lostSeconds.worst).toBeGreaterThan(86_400 * (1 - 1 / slowdown));
    expect(codesOf(restores)).toEqual(['likely-mistake', 'likely-mistake']);
    expect(restores.after({ kind: 'region' })).not.toBeNull();
    const fast = await estimated(`${SERVER}
hardware: {db: {network: 80Mbit}}
backup: {provisioning: 0s, restore_throughput: 1GB/s}`);
    expect(fast.restores.afterTotalLoss.seconds.least).toBeCloseTo(data / 10e6, 1);
  });

  test('is missing without backups, and a guess with only an archive_command', async () => {
    const archives = `${SERVER}\npostgresql: {archive_mode: on, archive_command: copy}`;
    expect((await estimated(SERVER)).restores).toBeNull();
    expect((await estimated(`${archives}\nbackup: off`)).restores).toBeNull();
    const { restores, result } = await estimated(archives);
    expect(codesOf(restores)).toEqual(['assumed-value']);
    expect(result.metrics['cost.backups']).toBe(0);
  });
});

describe('the scenario of a restore', () => {
  test.each([
    ['patroni+pooler+backup', 'total-loss'],
    ['rds-multi-az', 'mistake'],
  ])('of %s after a %s ends with a writable server', (design, kind) => {
    const [run] = loadScenario(scenario(`design: ${design}`)).runs;
    const { metrics } = simulated(JSON.stringify(restoreScenario(run, kind))).result;
    expect(metrics['commits.lost']).toBeGreaterThan(0);
    expect(metrics['outage.write.ongoing']).toBe(0);
  });

  test('is missing on separated storage', () => {
    expect(restoreScenario(loadScenario(scenario('design: aurora')).runs[0], 'mistake')).toBeNull();
  });
});
