/** The course, the answers and the scenarios of 0.8.0 open whole, and keep their meaning. */
import { cpSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { packCourse } from '../../src/cli/play/course.ts';
import { simulate } from '../../src/index.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from '../import/harness.ts';
import { load } from '../scenario/support.ts';

const work = new Workspace(planningServer());
cpSync(new URL('v1/c4b52852/', import.meta.url), work.folder, { recursive: true });

describe('a course', () => {
  test('keeps its first page, its order, its opening and its exercises', async () => {
    const { data } = await packCourse(work.path('course'), model);
    expect(data.firstPage).toMatchObject({
      title: 'Replication in two weeks',
      html: expect.stringContaining('<strong>one lesson</strong>'),
    });
    expect(data.scenarios.map(({ name }) => name)).toEqual(['loss', 'lab']);
    expect(data.exercises.map(({ id }) => id)).toEqual(['keep', 'promote']);
    expect(JSON.stringify(data.lessons[0].opening)).toContain('The standby has the order too.');
  });

  test('has the same right answer, and solutions that meet their goals', async () => {
    const course = work.path('course');
    const { status, stdout, stderr } = await work.pgherd('check', course, '--questions');
    expect(status, stderr).toBe(0);
    expect(stdout).toMatch(/`loss` is: Lost.*`keep` meets.*`promote` meets/s);
  });

  test('marks the saved answers and the links, and ignores nothing in them', async () => {
    const { status, stdout } = await work.pgherd('mark', work.path('course'), work.path('answers'));
    expect(stdout.split('\n').filter((line) => /\.(yaml|txt) /.test(line))).toEqual([
      expect.stringMatching(/keep-answer.yaml +keep +met$/),
      expect.stringMatching(/keep-link.txt +keep +met$/),
      expect.stringMatching(/promote-answer.yaml +promote +met$/),
      expect.stringMatching(/promote-link.txt +promote +met$/),
      expect.stringMatching(/wrong-link.txt +keep +not met .*observed \d+$/),
    ]);
    expect(status).toBe(1);
  });
});

test('a repaired scenario keeps its remedy, and a hunt still accepts its named cause', async () => {
  const words = ['hunt', work.path('repaired.yaml'), '--runs', '1', '--json', '-'];
  const { status, stdout, stderr } = await work.pgherd(...words);
  expect(status, stderr).toBe(0);
  const [result, released] = [JSON.parse(stdout), JSON.parse(work.read('accepted.json'))];
  expect(result.accepted).toEqual(released.accepted);
  expect(missingFields(jsonFields(released), result)).toEqual([]);
});

test('a saved pair fails over, because its witness completes the quorum', () => {
  const { runs } = load(work.read('patroni+pair.yaml'));
  const run = runs.find(({ variant }) => variant === 'primary-fails');
  expect([...run.scenario.servers.keys()]).toEqual(['pg1', 'pg2']);
  // The primary stays down for 300 s.
  const { metrics } = simulate(run);
  expect(metrics['outage.write']).toBeGreaterThan(10);
  expect(metrics['outage.write']).toBeLessThan(60);
});

test('an import with `--cpu-at` keeps its second load, and its utilization there', async () => {
  const set = [`workload.schema=${JSON.stringify(work.read('two-loads.schema.sql'))}`];
  const { measured } = load(work.read('two-loads.yaml'), { set, plans: () => undefined }).scenario;
  expect(measured.secondLoad).toEqual({ factor: 8, cpuUtilization: 0.48 });

  const busy = ['duration=1500ms', 'warmup=500ms', 'workload.clients.app.rate=2000/s'];
  const metrics = await work.metrics('two-loads.yaml', busy);
  // Without the fitted saving, eight times the load would take 60% of the CPU.
  expect(Math.abs(metrics['servers.pg1.cpu.utilization'] / 0.48 - 1)).toBeLessThan(0.15);
});
