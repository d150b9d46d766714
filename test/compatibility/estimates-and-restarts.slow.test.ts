/** The files of commit 4b8366c1 open whole, and its estimates and drills keep their JSON fields. */
import { cpSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { ruleOf } from '../../src/components/supervisor/section.ts';
import { GIB, MIB } from '../../src/hardware/sizes.ts';
import { loadScenario } from '../../src/index.ts';
import { MINUTE } from '../../src/kernel/time.ts';
import { filesBeside } from '../../src/plans.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from '../import/harness.ts';

const ESTIMATE =
  'compare --designs patroni,citus --load 200/s --data 5GB --estimate --replicas 1 --workers 3 ' +
  '--instance m7g.large --utilization 60%';
/** The typical application's data grows only on request, and `daysUntilFull` is otherwise null. */
const GROWING = '--set size.growth_days=1';
const DRILL =
  'drill containers.yaml --failure archive-outage --failure abandoned-slot --failure host:pg-0 ' +
  '--moments 1 --no-remedies --set drill.data_size=50GB --set drill.wal_rate=1MB/s --save .';

const FOLDER = fileURLToPath(new URL('v1/4b8366c1/', import.meta.url));
const read = (name: string): string => readFileSync(FOLDER + name, 'utf8');

/** Loads a stored scenario without the plans of its schema, which no test here needs. */
function scenarioOf(name: string) {
  const options = { readFile: filesBeside(FOLDER + name), plans: () => undefined };
  const loaded = loadScenario(read(name), options);
  expect(loaded.problems).toBeUndefined();
  return loaded.scenario;
}

describe('stored files', () => {
  test('an import keeps its new sessions, its writing commits and the rows that were found', () => {
    const { workload, measured } = scenarioOf('tickets.yaml');
    expect(workload.clients.get('app').transactionsPerConnection).toBe(2.08);
    expect(workload.fitted.parameters.get('select_tickets').foundShare).toBe(0.513);
    expect(workload.fitted.general.excludesSessions).toBe(true);
    expect(measured.match.totals).toMatchObject({
      writingCommits: { server: 28.89, model: 19.83 },
      walRecords: { model: 70.04 },
    });
  });

  test.each(['containers.yaml', 'host-pg-0.yaml'])('%s keeps what starts after a boot', (name) => {
    const scenario = scenarioOf(name);
    expect(scenario.brain.rejoinsOnStart).toBe(true);
    const startsAtBoot = (server: string) =>
      ruleOf(scenario.supervisor, 'agent', [`${server}.repmgrd`]).startsAtBoot;
    expect(['pg-0', 'pg-1'].map(startsAtBoot)).toEqual([false, true]);
  });

  test('a scenario keeps its WAL correction, WAL volume, backup lag and drill figures', () => {
    const { workload, hardware, backups, drill } = scenarioOf('keys.yaml');
    const correction = { records: 2, recordBytes: 3, images: 1.5, imageBytes: 0.5 };
    expect(workload.fitted.costs.get('pay').walCorrection).toEqual(correction);
    expect(hardware.get('db').walVolumeBytes).toBe(20 * GIB);
    expect(backups.get('pg1').copyLag).toBe(2 * MINUTE);
    expect(drill).toMatchObject({ dataBytes: 50 * GIB, walBytesPerSecond: MIB });
  });

  test('a lesson keeps its view, terms, message and query', () => {
    const { questions } = scenarioOf('bundled/durability-levels.yaml');
    expect(questions.durability).toMatchObject({
      view: 'wal',
      terms: { Flush: 'To force WAL from memory onto the disk.' },
      message: { source: 'Server log', match: 'automatic recovery in progress' },
      query: expect.stringContaining('pg_current_wal_flush_lsn()'),
    });
  });
});

describe('in a folder with the files of that release', () => {
  const work = new Workspace(planningServer());
  const copy = `${work.path('saved')}/`;
  cpSync(FOLDER, copy, { recursive: true });

  test.each([
    ['chosen.json', `${ESTIMATE} ${GROWING}`],
    ['drill.json', DRILL],
  ])('the command that wrote %s has every JSON field that it had', async (file, line) => {
    const words = line.split(' ').map((word) => (/^\.$|\.yaml$/.test(word) ? copy + word : word));
    const { status, stdout, stderr } = await work.pgherd(...words, '--json', '-');
    expect(status, stderr).toBe(0);
    expect(missingFields(jsonFields(JSON.parse(read(file))), JSON.parse(stdout))).toEqual([]);
  });
});
