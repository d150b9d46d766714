/** The diagnosis of a known mistake proposes to change the setting that was planted. */
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { diagnoseViolation } from '../../src/testing/causes/diagnose.ts';
import { scenarioUnderTest } from '../../src/testing/index.ts';
import { BASE, MISTAKES, type Mistake } from '../../validation/mistakes/catalog.ts';

/** The setting that the remedy of each mistake must name. */
const SETTINGS = {
  'repmgr/pg2-in-another-location': 'location',
  'repmgr-fenced/no-fencing': 'fencing',
  'cloudnative/no-failover-quorum': 'failoverQuorum',
  'watchdog/mode-off': 'watchdog.mode',
  'monitor/postgres-starts-at-boot': 'starts_postgres',
  'auto-failover-pair/pg2-priority-zero': 'candidate_priority',
  'cloudnative/waits-for-both-standbys': 'number',
  'repmgr/pg2-priority-zero': 'priority',
  'orchestrator/same-zone-only': 'PreventCrossDataCenter',
  'watchdog/left-paused': 'pause',
  'watchdog/one-etcd-beside-pg1': 'etcd.members',
  'watchdog/client-omits-pg3': 'hosts',
  'pair/pg2-nofailover': 'nofailover',
  'pair/no-rewind': 'use_pg_rewind',
  'pair/pg2-not-started-at-boot': 'supervisor',
  'sync-pair/strict': 'synchronous_mode_strict',
  'sync-pair/pg1-nosync': 'nosync',
  'lease/no-fencing': 'fencing',
  'zookeeper/session-shorter-than-ttl': 'ttl',
  'stonith/pg1-mapped-to-pg2': 'pcmk_host_map',
  'stonith/shared-power': 'stonith.power',
  'stonith/wrong-password': 'stonith.failure',
};

function attempt({ options, proof }: Mistake, set: readonly string[] = []) {
  const hunt = scenarioUnderTest(BASE, { ...options, set: [...options.set, ...set] });
  const trial = hunt.with(proof);
  return { subject: hunt.subject, trial, violation: hunt.subject.attempt(trial).violation };
}

for (const [name, setting] of sampleOf(Object.entries(SETTINGS), 4)) {
  test(`the first remedy that works for ${name} changes ${setting}`, () => {
    const mistake = MISTAKES.find((each) => each.name === name);
    const { subject, trial, violation } = attempt(mistake);
    const cause = diagnoseViolation(subject, trial, violation);
    const remedy = cause?.proposals.find(({ set }) => attempt(mistake, set).violation === null);
    expect(remedy?.set.join() ?? '', JSON.stringify(cause)).toContain(setting);
  });
}
