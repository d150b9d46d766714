/** The import, drill and comparison of designs that commit c3c241bd stored still open whole. */
import { cpSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { loadScenario } from '../../src/index.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from '../import/harness.ts';

const DRILL = 'drill lone.yaml --moments 1 --rto 1min --rpo 0 --availability 99% --save .';
const COMPARE =
  'compare lone.yaml --designs single,patroni --availability 99.9% --slo latency.p99<100ms ' +
  '--slo outage.write<2min --save .';

const FOLDER = fileURLToPath(new URL('v1/c3c241bd/', import.meta.url));
const read = (name) => readFileSync(FOLDER + name, 'utf8');
const [drill, comparison] = ['drill.json', 'designs.json'].map((name) => JSON.parse(read(name)));
const work = new Workspace(planningServer());

const wordsOf = (line: string, folder: string): string[] =>
  line.split(' ').map((word) => (/^\.$|\.yaml$/.test(word) ? folder + word : word));

/** Runs a command line whose files are in `folder`, and returns its status and its JSON. */
async function pgherd(line, folder = FOLDER) {
  const { status, stdout, stderr } = await work.pgherd(...wordsOf(line, folder), '--json', '-');
  expect(stdout, stderr).not.toBe('');
  return { status, json: JSON.parse(stdout) };
}

describe('stored files', () => {
  test('a fitted import keeps its measurements, and its fit reproduces them', async () => {
    const { measured } = parse(read('jobs.yaml'));
    const { totals, statements } = (await pgherd('verify jobs.yaml')).json;
    const compared = Object.fromEntries(statements.map((each) => [each.name, each]));
    for (const [name, { calls, wal_bytes }] of Object.entries<Record<string, string>>(
      measured.statements,
    )) {
      expect(compared[name]).toMatchObject({
        isSimulated: true,
        rate: Number.parseFloat(calls),
        walBytes: { server: wal_bytes },
      });
    }
    // The times rest on `workload.statements`, and the WAL on `start.full_page_images`.
    for (const key of ['executionTime', 'planningTime', 'walBytes']) {
      expect(Math.abs(totals[key].model / totals[key].server - 1), key).toBeLessThan(0.25);
    }
  });

  test('a saved design meets its requirements, and its variant fails over', async () => {
    const { figures, scenario } = comparison.designs.find(({ name }) => name === 'patroni');
    expect(parse(read('patroni.yaml'))).toEqual(scenario);
    const { status, json } = await pgherd('run patroni.yaml');
    const [base, failure] = json.runs;
    expect(base.expect).toMatchObject([{ text: 'latency.p99<100ms', holds: true }]);
    expect(failure.expect).toMatchObject([{ text: 'outage.write<2min', holds: true }]);
    const items = (bill) => bill.map(({ subject, priceKey }) => `${subject} ${priceKey}`);
    expect(items(base.bill)).toEqual(items(figures.bill));
    // The leader key expires 20 to 30 s after the failure.
    expect(failure.metrics['outage.write']).toBeGreaterThan(20);
    expect(status).toBe(0);
  });

  test('a saved failure of a drill fails over and loses commits', async () => {
    const [{ metrics }] = (await pgherd('run partition-pg1.yaml')).json.runs;
    expect(metrics['commits.lost']).toBeGreaterThan(0);
    // The partition lasts 75 s, so only a failover ends the outage sooner.
    expect(metrics['outage.write']).toBeGreaterThan(5);
    expect(metrics['outage.write']).toBeLessThan(30);
  });

  test('the scenarios in the JSON of a drill and of a comparison load', () => {
    const rows = [...drill.failures, ...comparison.designs].filter(({ scenario }) => scenario);
    expect(rows.length).toBeGreaterThan(2);
    for (const { scenario } of rows)
      expect(loadScenario(JSON.stringify(scenario))).toMatchObject({ ok: true });
  });
});

describe('in a folder with the files of that release', () => {
  const copy = `${work.path('saved')}/`;
  cpSync(FOLDER, copy, { recursive: true });

  const OVER_SAVED = ['drill cluster.yaml --save .', COMPARE];

  test.each(OVER_SAVED)('%s keeps the files that have no checksum', async (line) => {
    const { status, stderr } = await work.pgherd(...wordsOf(line, copy));
    expect([status, stderr]).toEqual([2, expect.stringMatching(/has no checksum.*--force/s)]);
    for (const name of ['patroni.yaml', 'partition-pg1.yaml'])
      expect(readFileSync(copy + name, 'utf8')).toBe(read(name));
  });

  test('a drill has every JSON field that it had', async () => {
    const { status, json } = await pgherd(DRILL, copy);
    expect(missingFields(jsonFields(drill), json)).toEqual([]);
    expect(status).toBe(1);
  });

  test('a comparison has every JSON field that it had', async () => {
    const { status, json } = await pgherd(`${COMPARE} --force`, copy);
    expect(missingFields(jsonFields(comparison), json)).toEqual([]);
    expect(status).toBe(0);
  });
});
