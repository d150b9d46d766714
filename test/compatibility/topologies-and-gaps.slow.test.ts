/** The topologies, gaps, accepted risks and sessions and results of 0.9.0 keep their meaning. */
import { cpSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { MILLISECOND } from '../../src/kernel/time.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from '../import/harness.ts';
import { load } from '../scenario/support.ts';

const work = new Workspace(planningServer());
for (const commit of ['541b534b', '995558fa'])
  cpSync(new URL(`v1/${commit}/`, import.meta.url), work.folder, { recursive: true });

const scenarioOf = (name: string) => load(work.read(name), { plans: () => undefined }).scenario;

async function readJson(line: string, expectedStatus: number) {
  const words = line.split(' ').map((word) => (word.endsWith('.yaml') ? work.path(word) : word));
  const { status, stdout, stderr } = await work.pgherd(...words, '--json', '-');
  expect(status, stderr).toBe(expectedStatus);
  return JSON.parse(stdout);
}

/** Runs the command that wrote `file`, checks that no field is gone, and returns its result. */
async function repeat(file: string, line: string, expectedStatus: number) {
  const result = await readJson(line, expectedStatus);
  expect(missingFields(jsonFields(JSON.parse(work.read(file))), result)).toEqual([]);
  return result;
}

describe('a topology', () => {
  test('from `new --topology` keeps its remote replica and its built-in clients', () => {
    const { servers, workload } = scenarioOf('topology.yaml');
    expect(Object.fromEntries(servers)).toMatchObject({
      pg2: { zone: 'a' },
      pg3: { zone: 'b', isRemote: true },
    });
    expect(Object.fromEntries(workload.clients)).toMatchObject({
      app: { zone: 'a' },
      reports: { zone: 'b' },
    });
  });

  test('is reviewed with its own sites and machines', async () => {
    const { designs } = await repeat('as-written.json', 'compare own.yaml --as-written', 0);
    expect(designs[0].figures).toMatchObject({
      ownSites: ['main', 'spare'],
      machines: [{ server: 'pg1' }, { server: 'pg2', standbyOf: 'pg1', region: 'spare' }],
      clientGroups: [{ name: 'app', checks: [{ holds: true }] }],
    });
  });

  test('gets an instance type for its open machine', async () => {
    const line = 'compare open.yaml --as-written --no-availability';
    const { designs } = await repeat('open.json', line, 0);
    expect(designs[0].figures.openHardware.changes['hardware.db.instance']).toBe('m7g.large');
  });
});

describe('a scenario', () => {
  test('passes with its accepted gap, and has its figures and its conclusion', async () => {
    const { figures, conclusion } = await repeat('figures.json', 'run logged.yaml', 0);
    expect(figures).toMatchObject([
      { label: 'median write latency', values: [{ variant: 'base' }, { variant: 'sync' }] },
    ]);
    expect(conclusion.text).toMatch(/^The standby raises the median to [\d.]+ ms\.$/);
  });

  test('is undecided without `accept_gaps`', async () => {
    const tight = '--set slo=[latency.p50<3ms]';
    const { runs } = await repeat('gaps.json', `run logged.yaml ${tight} --set accept_gaps=[]`, 3);
    expect(runs[0].gaps).toMatchObject([{ subject: 'postgresql.log_statement' }]);
  });

  test("keeps its profile's `last_level_work`", () => {
    const { profile } = scenarioOf('logged.yaml').hardware.get('db');
    expect(profile.processor.lastLevelWork).toBe(2.8 * MILLISECOND);
  });
});

describe('a repaired scenario', () => {
  const cause = 'outage.write<1s-after-host-loss';

  test('keeps the size of its accepted harm', () => {
    expect(scenarioOf('repaired.yaml').hunt.accept).toEqual([
      { cause, size: { downtime: 7, lostCommits: 0, splitBrain: 0 } },
    ]);
  });

  test('fails a hunt if the harm exceeds the size', async () => {
    const line = 'hunt repaired.yaml --runs 1 --set hunt.accept.0.downtime=1s --out /dev/null';
    const { exceeded } = await repeat('exceeded.json', line, 1);
    expect(exceeded).toMatchObject([{ cause, harm: 'downtime', accepted: 1 }]);
  });
});

test('the statement and the setting that an import left out keep a check undecided', async () => {
  const short = '--set duration=2s --set start.steady=false';
  const { runs } = await readJson(`run omitted.yaml ${short} --set slo=[latency.p50<1s]`, 3);
  expect(runs[0].gaps.map(({ subject }) => subject)).toEqual(
    expect.arrayContaining(['unread.log_statement', 'unread.statement']),
  );
});

test('a saved session moves to the standby only after its host is switched on', async () => {
  const [{ transcript }] = (await readJson('run typed.yaml', 0)).runs;
  const selects = transcript.filter(({ tag }) => tag === 'SELECT 1');
  expect(selects).toMatchObject([
    { server: 'pg1', result: { rows: [['f']] } },
    { server: 'pg2', result: { rows: [['t']] } },
  ]);
});

describe('the optional fields of a result', () => {
  const drill = (name: string, failure: string) =>
    repeat(`${name}.json`, `drill ${name}.yaml --failure ${failure} --moments 1 --no-remedies`, 0);

  test('name the check that keeps a capacity below the rule of thumb', async () => {
    const line = 'capacity measured.yaml --no-confirm --transactions 300';
    const [{ ruleOfThumb }] = (await repeat('measured.json', line, 1)).variants;
    expect(ruleOfThumb.lowerBecause).toEqual({ kind: 'check', name: 'latency.p99 < 30ms' });
  });

  test('name the crashed standby that an invariant exempts', async () => {
    const [{ invariants }] = (await repeat('exempt.json', 'run exempt.yaml', 0)).runs;
    expect(invariants).toMatchObject([{ exemptions: [expect.stringContaining('pg2')] }]);
  });

  test('give a delayed standby, and the link that limits a restore', async () => {
    const [{ delayedStandby, restore }] = (await drill('distant', 'mistake')).failures;
    expect(delayedStandby).toEqual({ server: 'late', delaySeconds: 20 * 60, isInTime: false });
    expect(restore).toMatchObject({ zone: 'b', linkBytesPerSecond: 100e6 / 8 });
  });

  test('say that only the copy of the backups outlives a region', async () => {
    const [{ restore }] = (await drill('copied', 'region')).failures;
    expect(restore).toMatchObject({ isFromCopy: true, waitsForFullSegment: true });
  });

  test('say how a person shortens the outage of each zone', async () => {
    expect((await drill('pair', 'zone')).failures).toMatchObject([
      { id: 'zone:a', shortenedBy: 'promotion' },
      { id: 'zone:b', shortenedBy: 'repair' },
    ]);
  });

  test('give a growing load, and the restore rate that would meet the RTO', async () => {
    const line =
      'compare --designs single+own --load 100/s --data 3TB --growth 2x/year ' +
      '--survive zone --rto 5h --estimate';
    const { growsLoad, fasterRestore } = await repeat('growth.json', line, 3);
    expect([growsLoad, fasterRestore.design]).toEqual([true, 'single+own']);
    expect(fasterRestore.bytesPerSecond).toBeGreaterThan(fasterRestore.assumed);
  });
});
