import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, expect, test } from 'vitest';
import { openScenario } from '../../src/cli/files.ts';
import { DESIGNS } from '../../src/components/wiring/catalog.ts';
import { assumptionsOf } from '../../src/run/assumptions.ts';
import { loadScenario } from '../../src/run/load.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { BUNDLED, pgherdInProcess } from '../helpers/in-process.ts';

const folder = temporaryFolder();

test('every design opens as one run with an assumed workload', async () => {
  for (const name of [...DESIGNS.map((each) => each.name), 'patroni+pooler']) {
    const found = await openScenario(name, folder);
    assert(found.ok, name);
    const loaded = loadScenario(found.source.text);
    assert(loaded.ok, name);
    expect(loaded.runs).toHaveLength(1);
    expect(loaded.runs[0].values.title).toContain('assumed');
    expect(assumptionsOf(loaded.runs[0]).map(({ code }) => code)).toEqual(
      expect.arrayContaining(['placeholder-workload', 'load']),
    );
  }
});

test('a bundled scenario comes before the design of its name', async () => {
  const own = mkdtempSync(join(folder, 'topic-'));
  writeFileSync(join(own, 'single.yaml'), 'name: bundled');
  expect(await openScenario('single', folder)).toMatchObject({ source: { text: 'name: bundled' } });
  rmSync(own, { recursive: true });
});

test.each(['patroni.yaml', './patroni', '+pooler', 'patroni,rds'])(
  '%s is no design',
  async (name) => expect((await openScenario(name, BUNDLED)).ok).toBe(false),
);

test("a design's counterexample replays", async () => {
  const out = join(folder, 'found.yaml');
  const options = ['--slo', 'outage.write < 1s', '--runs', '1', '--jobs', '1', '--out', out];
  const hunted = await pgherdInProcess(['hunt', 'single', '--set', 'hunt.at_most=1', ...options]);
  expect(hunted.status, hunted.err).toBe(1);
  const replayed = await pgherdInProcess(['run', out]);
  expect(replayed.status, replayed.err).toBe(1);
  expect(replayed.out).toContain('outage.write < 1s');
});
