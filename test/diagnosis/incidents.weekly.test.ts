import { describe, expect, test } from 'vitest';
import { METRICS } from '../../src/measure/catalog.ts';
import { resolveMetric } from '../../src/measure/resolve.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { explanation } from '../../src/report/answer/cause.ts';
import { simulate } from '../../src/run/simulate.ts';
import { proseOf } from '../report/fixtures.ts';
import { load } from '../scenario/support.ts';
import { FAILED_CHECKS, type Incident, UNCHECKED } from './incidents.ts';

const play = (text: string) => simulate(load(text).runs[0]!, { samplesWaits: true }) as RunResult;
const firstSentence = (text: string) => text.split(/(?<=\.)\s(?=[A-Z\d])/)[0]!;

function judge({ scenario, cause, later = /./, paragraph = /./ }: Incident) {
  const run = play(scenario);
  const explained = explanation(run, false);
  const opening = proseOf(run);
  expect(firstSentence(explained)).toMatch(cause);
  expect(explained).toMatch(later);
  expect(opening).toMatch(paragraph);
  return { explained, opening };
}

describe('a failed check comes first, with its cause', () => {
  test.each(FAILED_CHECKS)('$name', (incident) => {
    const { explained, opening } = judge(incident);
    expect(opening).toMatch(/^The run fails the check/);
    expect(explained).toMatch(/^The (check|invariant) `/);
    expect(explained).not.toContain('No client suffers');
  });
});

describe('without a check, the largest harm comes first', () => {
  test.each(UNCHECKED)('$name', (incident) => void judge(incident));
});

test('a failed check of any metric that a run measures gets a whole sentence', () => {
  const scenario = `
duration: 5s
servers: {db: {}, copy: {standby_of: db, slot: true}}
pgbouncer: {main: {server: db, pool_mode: transaction}}
workload:
  clients:
    app: {count: 3, rate: 20/s, connect: pgbouncer.main}
    reader: {count: 1, rate: 5/s, run: select-only, connect: copy}
faults: [{at: 1s, for: 1s, crash: db}]`;
  const measured = Object.entries(play(scenario).metrics).filter(([, value]) => value !== null);
  const checks = METRICS.flatMap((definition) => {
    const metric = measured
      .map(([name]) => resolveMetric(name))
      .find((each) => each?.definition === definition);
    if (!metric) return [];
    return metric.better === 'higher' ? `${metric.name} > 1e15` : `${metric.name} < -1`;
  });
  const run = play(`${scenario}\nexpect: ${JSON.stringify(checks)}`);
  expect(checks.length).toBeGreaterThan(150);
  for (const check of run.expect.filter(({ undecided }) => !undecided)) {
    const sentence = explanation({ ...run, expect: [check] }, false).split('\n')[0]!;
    expect(sentence.startsWith(`The check \`${check.text}\` fails`), sentence).toBe(true);
    expect(sentence).toMatch(/ because |pgherd cannot tell why/);
    expect(sentence).not.toMatch(/undefined|null|NaN|Infinity/);
  }
});

test('no client is said to be fine without what the run left unfinished', () => {
  const text = explanation(
    play(`
duration: 6s
servers: {db: {}, copy: {standby_of: db}}
workload: {clients: {app: {count: 2, rate: 10/s, run: simple-update, connect: db}}}
faults: [{at: 1s, power_off: copy}]`),
    false,
  );
  expect(firstSentence(text)).toMatch(/^No client suffers .*, but at the end of the run, .*copy/);
});
