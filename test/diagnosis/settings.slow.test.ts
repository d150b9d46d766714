/** The first sentence names a setting or a placement that does the harm. */
import { assert, expect, test } from 'vitest';
import { sentenceOf } from '../../src/measure/diagnosis.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import { BASE } from '../../validation/mistakes/catalog.ts';

function diagnose(...set: string[]): string {
  const common = ['duration=60s', 'invariants=[]', 'patroni={}', 'etcd.members=[a, b, c]'];
  const loaded = loadScenario(BASE, { set: [...common, ...set] });
  if ('problems' in loaded) assert.fail(JSON.stringify(loaded.problems));

  const [first] = simulate(loaded.runs[0], { samplesWaits: true }).diagnoses ?? [];
  return first ? sentenceOf(first) : '';
}

test.each(['client', 'server', 'tunnel'])("HAProxy's timeout %s", (side) => {
  const withLimit = (limit: string) =>
    diagnose(
      `haproxy={zone: c, timeout ${side}: ${limit}}`,
      'workload.clients.app.connect=haproxy.primary',
      'workload.clients.app.rate=10/min',
    );

  expect(withLimit('3s')).toMatch(new RegExp(`HAProxy closes .* 3.* s \\(.timeout ${side}.\\)`));
  expect(withLimit('1h')).toBe('');
});

test('timers that leave Patroni no time are named once', () => {
  const sentence = diagnose('patroni={version: 3.0.0, ttl: 2, loop_wait: 1, retry_timeout: 0}');
  expect(sentence.match(/retry_timeout/g), sentence).toHaveLength(1);
});

test('the host that all servers share', () => {
  const sentence = diagnose(
    'hosts={n1: {zone: a}}',
    'servers={pg1: {host: n1}, pg2: {host: n1, standby_of: pg1}}',
    'faults=[{at: 10s, power_off: pg1}]',
  );
  expect(sentence).toContain('pg1 shares the host n1 with pg2');
});
