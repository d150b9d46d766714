/** The fitted scenario and the profile that commit 3ffb60ad wrote still open whole. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { loadScenario } from '../../src/index.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from '../import/harness.ts';

const FOLDER = fileURLToPath(new URL('v1/3ffb60ad/', import.meta.url));
const stored = (name) => parse(readFileSync(FOLDER + name, 'utf8'));
const work = new Workspace(planningServer());

test('a fitted scenario keeps its measurements, and its fit reproduces them', async () => {
  const { measured } = stored('recipes.yaml');
  const { stdout, stderr } = await work.pgherd('verify', `${FOLDER}recipes.yaml`, '--json', '-');
  expect(stdout, stderr).not.toBe('');
  const released = jsonFields(stored('../cdcb9d29/verified.json'));
  expect(missingFields(released, JSON.parse(stdout))).toEqual([]);

  const { totals, statements } = JSON.parse(stdout);
  expect(totals).toMatchObject({
    buffers: { server: measured.totals.buffers },
    walBytes: { server: measured.totals.wal_bytes },
  });
  const compared = Object.fromEntries(statements.map((each) => [each.name, each]));
  for (const [name, { calls, wal_bytes }] of Object.entries(measured.statements)) {
    expect(compared[name]).toMatchObject({
      isSimulated: true,
      rate: Number.parseFloat(calls),
      walBytes: { server: wal_bytes },
    });
  }
  const error = ({ model, server }) => Math.abs(model / server - 1);
  // The times rest on `workload.statements`, and the utilization on `workload.costs` too.
  for (const key of ['executionTime', 'planningTime', 'cpuUtilization']) {
    expect(error(totals[key]), key).toBeLessThan(0.15);
  }
  // The report reads this many pages only with its `selectivity_factor`.
  expect(error(compared.select_reviews_2.buffers)).toBeLessThan(0.15);
});

test('the costs of that fit would miss its CPU time without the migration', async () => {
  const cpuError = async (...options) => {
    const { stdout } = await work.pgherd(
      'verify',
      `${FOLDER}recipes.yaml`,
      '--json',
      '-',
      ...options,
    );
    const measured = Number.parseFloat(stored('recipes.yaml').measured.cpu_utilization) / 100;
    return Math.abs(JSON.parse(stdout).totals.cpuUtilization.model / measured - 1);
  };
  expect(await cpuError()).toBeLessThan(0.15);
  expect(await cpuError('--set', 'workload.costs.cost_model=2')).toBeGreaterThan(0.15);
});

test('a calibrated profile keeps its scales and the result of its check', () => {
  const profile = stored('calibrated.yaml');
  const { runs } = loadScenario(
    JSON.stringify({
      hardware: { db: { cores: 2, profile } },
      servers: { pg1: { hardware: 'db' } },
      workload: { clients: { app: { connect: 'pg1' } } },
    }),
  );
  expect(runs[0].scenario.hosts.get('pg1').machine.profile).toMatchObject({
    costs: { rowScale: profile.costs.row_scale, planningScale: profile.costs.planning_scale },
    calibration: { checkError: profile.calibration.check_error, cores: 2 },
  });
});
