import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../../scripts/shared/source.ts';
import { bundledScenarios, FIRST_SCENARIOS, scenarioListing } from '../../src/cli/bundled.ts';
import { runProgram } from '../../src/cli/program.ts';
import { FAULT_NAMES } from '../../src/components/faults/catalog.ts';
import { diskKinds, instanceNames } from '../../src/hardware/presets/index.ts';
import { MODELLED } from '../../src/postgres/guc/settings.ts';
import { hardwareListing } from '../../src/report/reference/hardware.ts';
import { metricListing } from '../../src/report/reference/metrics.ts';
import { settingListing } from '../../src/report/reference/settings.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { Recorder, stubIo } from './stub.ts';

async function pgherd(words, fields = {}) {
  const io = stubIo(fields);
  const status = await runProgram(words, io);
  return { status, out: io.stdout.text, err: io.stderr.text };
}

const terminal = (columns) => ({
  stdout: Object.assign(new Recorder(true), { columns }),
  env: { NO_COLOR: '1' },
});

const namesIn = (out) => [...out.matchAll(/^ {2}(\S+)/gm)].map(([, name]) => name);

describe('the reference leaves its listings to the commands', () => {
  const scenarios = join(ROOT, 'scenarios');
  const squeezed = (text) => text.replaceAll(/[\s`]/g, '');

  test.each([
    ['instances.md', hardwareListing],
    ['metrics.md', metricListing],
    ['settings.md', settingListing],
    ['bundled-scenarios.md', () => scenarioListing(scenarios)],
  ])('the examples of %s match, and together print every entry in full', async (file, listing) => {
    const page = readFileSync(join(ROOT, 'docs/reference', file), 'utf8');
    let printed = '';
    for (const [, line] of page.matchAll(/^\| `pgherd (.+?)`/gm)) {
      const { status, out } = await pgherd(line.split(' '), { scenarios });
      expect(status, line).toBe(0);
      printed += squeezed(out);
    }
    const texts = listing().groups.flatMap(({ note = '', entries }) => [
      note,
      ...entries.flatMap(({ name, values, description }) => [name, ...values, description]),
    ]);
    expect(texts.filter((text) => !printed.includes(squeezed(text)))).toEqual([]);
  });
});

describe('metrics, faults, instances and settings', () => {
  test.each([
    ['faults', FAULT_NAMES],
    ['instances', [...instanceNames, ...diskKinds]],
    ['settings', Object.keys(MODELLED)],
  ])('%s lists everything that is defined', async (command, names) => {
    expect(namesIn((await pgherd([command, '--all'])).out)).toEqual(expect.arrayContaining(names));
  });

  test('a search shows the matches with their units, and nothing else', async () => {
    const { status, out } = await pgherd(['metrics', 'LAG']);
    expect(status).toBe(0);
    expect(out).toContain('replication.{sent,write,flush,replay}_lag  seconds; gauge');
    expect(namesIn(out)).not.toContain('cost.monthly');
  });

  test.each([
    ['replay_lag', 'servers.<server>.replication.{sent,write,flush,replay}_lag'],
    ['clients.app.latency.write.p99', 'latency.{read,write}'],
    ['servers.pg1.wal.bytes', 'servers.<server>.wal.bytes'],
  ])('the metric %s is found under its pattern', async (term, name) => {
    expect(namesIn((await pgherd(['metrics', term])).out)).toContain(name);
  });

  test('every word must match', async () => {
    const { out } = await pgherd(['instances', 'rds', 'r6g.xlarge']);
    expect(namesIn(out).filter((name) => name.includes('r6g.'))).toEqual(['db.r6g.xlarge']);
  });

  test('settings that are not modelled appear only in a search', async () => {
    expect((await pgherd(['settings', '--all'])).out).not.toContain('jit_above_cost');
    const { out } = await pgherd(['settings', 'jit_above_cost']);
    expect(out).toMatch(/jit_above_cost.*\n +Accepted, but not modelled/);
  });

  test.each([
    ['metrics', 'latancy', 'no metric matches "latancy"; did you mean latency?'],
    ['faults', 'partiton', 'no fault matches "partiton"; did you mean partition?'],
    ['settings', '(*\x1b', 'no setting matches "(*?"; `pgherd settings --all` lists them all'],
  ])('%s %s matches nothing', async (command, term, message) => {
    const err = `pgherd: ${message}\n`;
    expect(await pgherd([command, term])).toEqual({ status: 2, out: '', err });
  });

  test.each(['metrics', 'faults', 'instances', 'settings', 'list'])(
    '%s fits a terminal of 80 columns',
    async (command) => {
      const { out } = await pgherd([command, '--all'], {
        ...terminal(80),
        scenarios: join(ROOT, 'scenarios'),
      });
      // A name cannot be wrapped.
      const long = out.split('\n').filter((line) => line.length > 80 && /\S \S/.test(line));
      expect(out.length).toBeGreaterThan(1000);
      expect(long).toEqual([]);
    },
  );
});

describe('list', () => {
  const scenarios = temporaryFolder();
  const write = (path, text) => {
    mkdirSync(dirname(join(scenarios, path)), { recursive: true });
    writeFileSync(join(scenarios, path), text);
  };
  write('failover/drill.yaml', 'title: A drill\nlesson: |\n  First.\n\n  Then etcd.\n');
  write('failover/split-brain.yaml', 'title: Two primaries\n');
  write('caching/stale.yaml', 'title: Stale entries\n');

  test('groups by topic, marks where to start and shows the known run times', async () => {
    write('run-times.json', '{"split-brain": 4.2, "stale": 170}');
    expect((await pgherd(['list', '--all'], { scenarios })).out.split('\n')).toEqual([
      '# Failover and high availability',
      'split-brain *    5 s  Two primaries',
      'drill                 A drill',
      '',
      '# Caching',
      'stale          3 min  Stale entries',
      '',
      expect.stringMatching(/^# \* Start here/),
      expect.stringMatching(/^# Times are/),
      '',
    ]);
  });

  test('searches lessons too, and works without run times', async () => {
    write('run-times.json', 'damaged');
    const { out } = await pgherd(['list', 'etcd'], { scenarios });
    expect(out).toBe('# Failover and high availability\ndrill  A drill\n');
    expect((await pgherd(['list', 'drll'], { scenarios })).err).toContain('did you mean drill?');
  });

  test('a topic points to the scenarios of other topics that are named after it', async () => {
    write('caching/cold-after-failover.yaml', 'title: A cold cache\n');
    const { out } = await pgherd(['list', 'failover'], { scenarios });
    expect(out).toContain('# Other topics have cold-after-failover.\n');
    expect((await pgherd(['list', 'caching'], { scenarios })).out).not.toContain('Other topics');
  });

  test('the scenarios to start with are bundled', () => {
    const names = [...bundledScenarios(join(ROOT, 'scenarios')).keys()];
    expect(names).toEqual(expect.arrayContaining([...FIRST_SCENARIOS]));
  });
});
