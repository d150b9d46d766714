/** One gap reaches the verdict of every command, and accepting it restores the pass. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { always, arbitraryFaults, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';
import { END, failover, reconnects } from '../serve/verdicts/events.ts';
import { resultOf } from '../serve/verdicts/replay.ts';
import { outcomeOf } from '../testing/outcome.ts';

const SUBJECT = 'postgresql.include';
const ACCEPT = `accept_gaps=[${SUBJECT}]`;
const SCENARIO = {
  duration: '5s',
  // Every command must close the gap of temp_file_limit, since no statement writes such a file.
  postgresql: { include: 'tuning.conf', shared_buffers: '16MB', temp_file_limit: '1GB' },
  hardware: { db: { instance: 'm7g.large' } },
  servers: { pg1: { hardware: 'db' } },
  workload: { clients: { app: { count: 2, rate: '20/s', run: 'simple-update' } } },
  hunt: { faults: ['crash'], at_most: 1 },
};
const FAST = 'slo=[latency.p99 < 1s]';

const folder = temporaryFolder();
const file = join(folder, 'db.json');
writeFileSync(file, JSON.stringify(SCENARIO));

const set = (...changes) => changes.flatMap((each) => ['--set', each]);

test.each([
  ['run', ...set(FAST)],
  ['run', '--fast', ...set(FAST, 'duration=20min')],
  ['capacity', ...set('slo=[latency.p99 < 1s]', 'workload.clients.app.count=1')],
  [
    'size',
    '--no-ladder',
    '--out',
    join(folder, 'sized.yaml'),
    ...set(FAST, 'size={instances: [m7g.large, m7g.xlarge]}'),
  ],
  ['compare', '--designs', 'single', '--no-availability', ...set(FAST)],
  ['drill', '--failure', 'crash', '--no-remedies', ...set('drill.rpo=1h')],
  ['hunt', '--runs', '2', ...set('invariants=[noAcknowledgedLoss]')],
])('pgherd %s %s', async (command, ...options) => {
  const out = command === 'size' ? ['--out', join(folder, 'sized.yaml')] : [];
  const words = [command, file, ...options, ...out];
  const open = await pgherdInProcess(words);
  expect(open.out.replaceAll(/\s+/g, ' ')).toContain(`accept_gaps: [${SUBJECT}]`);
  expect(open.status).toBe(3);
  expect((await pgherdInProcess([...words, ...set(ACCEPT)])).status).toBe(0);
});

const SIZE = ['size', '--no-ladder', '--force', '--out', join(folder, 'sized.yaml')];
const CRASH = ['faults=[{at: 1s, power_off: pg1, for: 200ms}]', 'size={instances: [m7g.large]}'];
const THROTTLED = ['hardware.db={instance: B_Standard_B1ms}', 'workload.pgbench.scale=10'];

test.each([
  [SIZE, ['postgresql.full_page_writes=off', 'invariants=[noAcknowledgedLoss]', ...CRASH]],
  [SIZE, ['start={steady: true}', 'slo=[outage.write < 1h]', ...CRASH]],
  [
    ['run', '--fast'],
    [
      ...THROTTLED,
      'workload.clients.app.run=select-only',
      'duration=20min',
      'workload.clients.app.rate=3000/s',
      FAST,
    ],
  ],
  [
    ['drill', '--failure', 'crash', '--no-remedies'],
    ['postgresql.exit_on_error=on', 'drill.rto=1h'],
  ],
])(
  'a study or an estimate agrees with a run on its gaps (%#)',
  async ([command, ...options], changes) => {
    const words = [command, file, ...options, ...set('postgresql.include=null', ...changes)];
    const { out, err, status } = await pgherdInProcess(words);
    expect(out + err).toContain('accept_gaps');
    expect(status).toBe(3);
  },
);

test.each([
  ['an invariant', invariants.noAcknowledgedLoss],
  ['a check', 'commits.lost == 0'],
  ['a function', ({ metrics }) => metrics['commits.lost'] === 0],
])('a property with %s', async (_, requirement) => {
  const check = (changes) => {
    const hunt = scenarioUnderTest(SCENARIO, {
      set: ['workload.clients.app.rate=1/s', ...changes],
    });
    const property = fc.property(arbitraryFaults(hunt), always(hunt, requirement));
    return outcomeOf(property, { numRuns: 2, seed: 1, endOnFailure: true });
  };
  expect((await check([])).errorInstance.message).toContain(`accept_gaps: [${SUBJECT}]`);
  expect((await check([ACCEPT])).failed).toBe(false);
});

test('pgherd serve', async () => {
  const changes = ['postgresql.include=tuning.conf', 'slo=[commits.lost == 0]'];
  const served = (set) => resultOf([...failover(), ...reconnects()], { ...END, set });
  const open = await served(changes);
  expect(open.verdict).toBe('inconclusive');
  expect(open.checks.at(-1).reason).toContain(`accept_gaps: [${SUBJECT}]`);
  expect((await served([...changes, ACCEPT])).verdict).toBe('held');
});
