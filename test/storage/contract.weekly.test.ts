/** What every storage back end guarantees. A kind joins the suite by being in the catalog. */
import { describe, expect, test } from 'vitest';
import { STORAGE_KINDS, storageKind } from '../../src/components/storage/catalog.ts';
import { loadScenario, type Run } from '../../src/run/index.ts';
import { faultTargetsOf } from '../../src/run/reschedule.ts';
import { simulate } from '../../src/run/simulate.ts';

const SEPARATED = STORAGE_KINDS.filter(({ build }) => build).map(({ kind }) => kind);
const STANDBY = { pg2: { zone: 'b', standby_of: 'pg1' } };
const COLD = { start: { buffers: 'cold', os_cache: 'cold' } };
const clientsOf = (connect: unknown, run = 'write') => ({
  zone: 'a',
  count: 4,
  rate: '100/s',
  run,
  connect,
});
const EITHER = { hosts: ['pg1', 'pg2'], target_session_attrs: 'read-write', connect_timeout: '2s' };

interface Changes {
  readonly servers?: object;
  readonly clients?: object;
  readonly [key: string]: unknown;
}

function load(kind: string, { servers, clients, ...rest }: Changes = {}): Run {
  const loaded = loadScenario(
    JSON.stringify({
      duration: '4s',
      network: { zones: { a: 'us-east-1', b: 'us-east-1', c: 'us-east-1' } },
      servers: { pg1: { zone: 'a', storage: { kind } }, ...servers },
      workload: {
        pgbench: { scale: 2 },
        transactions: { write: { builtin: 'simple-update' }, read: { builtin: 'select-only' } },
        clients: { app: clientsOf('pg1'), ...clients },
      },
      ...rest,
    }),
  );
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.runs[0]!;
}

/** Simulates a run. Its consistency checks cover the order and monotonicity of WAL positions. */
function resultOf(kind: string, changes?: Changes) {
  const result = simulate(load(kind, changes));
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  expect(result.lawsBroken).toEqual([]);
  return { ...result, of: (name: string) => result.metrics[name] };
}

function nodesOf(kind: string): readonly string[] {
  return storageKind(kind)!.hosts!(load(kind).scenario.volumes.get('pg1')!.spec);
}

describe.each(['local', ...SEPARATED])('%s storage', (kind) => {
  test('makes every commit durable before it is acknowledged, and repeats exactly', () => {
    const { of, digest } = resultOf(kind);
    expect(of('commits.acknowledged')).toBeGreaterThan(300);
    expect(of('storage.flush_latency.count')).toBeGreaterThanOrEqual(of('commits.acknowledged')!);
    expect(of('storage.flush_latency.min')).toBeGreaterThan(0);
    expect(of('latency.min')).toBeGreaterThan(of('storage.flush_latency.min')!);
    expect(resultOf(kind).digest).toBe(digest);
  });

  test.each(['crash', 'power_off', 'restart'])('keeps acknowledged commits after a %s', (fault) => {
    const faults = [{ at: '1s', [fault]: 'pg1', ...(fault !== 'restart' && { for: '1s' }) }];
    const { of } = resultOf(kind, { duration: '15s', faults });
    expect(of('commits.lost')).toBe(0);
    expect(of('outage.write')).toBeLessThan(12);
    expect(of('commits.acknowledged')).toBeGreaterThan(300);
  });

  test('reports the asynchronous commits that a power failure loses', () => {
    const { of } = resultOf(kind, {
      duration: '12s',
      postgresql: { synchronous_commit: 'off', wal_writer_delay: '2s' },
      faults: [{ at: '1500ms', power_off: 'pg1', for: '1s' }],
    });
    expect(of('commits.lost')).toBeGreaterThan(0);
    expect(of('commits.lost')).toBeLessThan(200);
  });

  test.each(['off', '1MB'])('serves reads after cache misses, with buffer_sample %s', (sample) => {
    const { of } = resultOf(kind, {
      ...COLD,
      simulation: { buffer_sample: sample },
      postgresql: { shared_buffers: '8MB' },
    });
    expect(of('storage.read_latency.count')).toBeGreaterThan(100);
    expect(of('storage.read_latency.min')).toBeGreaterThan(0);
    expect(of('commits.acknowledged')).toBeGreaterThan(300);
  });

  test('keeps a standby current, also after it or its primary has crashed', () => {
    const { of } = resultOf(kind, {
      duration: '25s',
      servers: STANDBY,
      clients: { readers: clientsOf('pg2', 'read') },
      faults: [
        { at: '1s', crash: 'pg2', for: '1s' },
        { at: '5s', power_off: 'pg1', for: '1s' },
      ],
    });
    expect(of('commits.lost')).toBe(0);
    expect(of('servers.pg2.replication.replay_lag.bytes.end')).toBeLessThan(20_000);
    expect(of('clients.readers.throughput.tps')).toBeGreaterThan(60);
  });
});

describe.each(SEPARATED)('separated %s storage', (kind) => {
  test('takes no page writes, even at a steady start with checkpoints and evictions', () => {
    const { of, warnings } = resultOf(kind, {
      duration: '32s',
      start: { steady: true },
      postgresql: { shared_buffers: '8MB', checkpoint_timeout: '30s' },
    });
    const written = ['checkpointer', 'bgwriter', 'backend'];
    expect(written.map((each) => of(`servers.pg1.buffers.written_by.${each}`))).toEqual([0, 0, 0]);
    expect(of('storage.bytes_per_commit')).toBeGreaterThan(0);
    expect(warnings.filter((each) => /checkpoint,|restartpoint/.test(each))).toEqual([]);
  });

  test('gives a promoted standby the commits that it never received', () => {
    const { of } = resultOf(kind, {
      duration: '15s',
      servers: STANDBY,
      clients: { app: clientsOf(EITHER) },
      faults: [
        { at: '1s', pause: 'pg2', for: '1100ms' },
        { at: '2s', power_off: 'pg1' },
        { at: '2100ms', promote: 'pg2' },
      ],
    });
    expect(of('commits.lost')).toBe(0);
    expect(of('commits.acknowledged')).toBeGreaterThan(220);
  });

  test('fences the former primary, so two primaries lose nothing', () => {
    const { of } = resultOf(kind, {
      duration: '12s',
      servers: STANDBY,
      clients: { second: clientsOf('pg2') },
      faults: [{ at: '2s', promote: 'pg2' }],
    });
    expect(of('commits.lost')).toBe(0);
    expect(of('clients.second.commits.acknowledged')).toBeGreaterThan(100);
    expect(of('clients.app.commits.acknowledged')).toBeLessThan(700);
  });

  test('stalls commits and reads while its nodes are off, and then resumes', () => {
    const faults = [{ at: '1s', power_off: nodesOf(kind), for: '3s' }];
    const { of } = resultOf(kind, { ...COLD, duration: '20s', faults });
    expect(of('outage.write')).toBeGreaterThan(2.9);
    expect(of('outage.write')).toBeLessThan(17);
    expect(of('commits.lost')).toBe(0);
  });

  test('has nodes that a hunt can hit', () => {
    expect(nodesOf(kind).length).toBeGreaterThan(0);
    expect(faultTargetsOf(load(kind).scenario).machines).toEqual(
      expect.arrayContaining([...nodesOf(kind)]),
    );
  });

  test.each(['snapshot', 'restore', 'basebackup', 'remove_data_directory'])(
    'refuses %s',
    (fault) => {
      const run = load(kind, { servers: STANDBY, faults: [{ at: '1s', [fault]: 'pg2' }] });
      expect(JSON.stringify(simulate(run))).toContain('needs a data directory');
    },
  );

  test("warns that the server's full disk does not stop commits", () => {
    const { of, warnings } = resultOf(kind, { faults: [{ at: '1s', disk_full: 'pg1' }] });
    expect(warnings.join()).toContain("only the server's temporary files");
    expect(of('commits.acknowledged')).toBeGreaterThan(300);
  });
});

describe('the traffic per commit', () => {
  const bytesOf = (changes: Changes) => resultOf('local', changes).of('storage.bytes_per_commit')!;

  test('is zero on a local disk, and at least a WAL page per flush on a network volume', () => {
    expect(bytesOf({})).toBe(0);
    const { of } = resultOf('local', { hardware: { db: { disk: 'gp3' } } });
    const requests = of('storage.round_trips_per_commit')!;
    expect(requests).toBeGreaterThan(0.8);
    expect(of('storage.bytes_per_commit')).toBeGreaterThanOrEqual(8192 * requests);
  });

  test("leaves out a promoted standby's earlier writes", () => {
    const tripsOf = (faults: readonly object[]) =>
      resultOf('local', {
        hardware: { db: { disk: 'gp3' } },
        servers: STANDBY,
        clients: { app: clientsOf(EITHER) },
        faults,
      }).of('storage.round_trips_per_commit')!;
    const failover = [
      { at: '3s', crash: 'pg1' },
      { at: '3s', promote: 'pg2' },
    ];
    expect(tripsOf(failover)).toBeLessThan(1.2 * tripsOf([]));
  });

  test('doubles with a second standby', () => {
    const two = bytesOf({ servers: { ...STANDBY, pg3: { zone: 'c', standby_of: 'pg1' } } });
    expect(two / bytesOf({ servers: STANDBY })).toBeCloseTo(2, 1);
  });
});

test.each(SEPARATED)('%s warns about peak throughput only if clients never pause', (kind) => {
  const warns = (clients: object) => {
    const text = JSON.stringify({
      servers: { pg1: { storage: { kind } } },
      workload: { clients: { app: clients } },
    });
    return JSON.stringify(loadScenario(text).warnings).includes('peak throughput');
  };
  expect([warns({ count: 4 }), warns({ rate: '10/s' })]).toEqual([true, false]);
});
