import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { runProgram } from '../../src/cli/program.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { inlineExecutor } from './inline-executor.ts';
import { stubIo } from './stub.ts';

const scenarios = fileURLToPath(new URL('../../scenarios', import.meta.url));

async function command(...words: string[]) {
  const io = stubIo({ model, scenarios, execute: inlineExecutor(model) });
  const status = await runProgram(words, io);
  return { status, out: io.stdout.text, err: io.stderr.text };
}

const explain = (...words: string[]) => command('explain', ...words);
const light = fileURLToPath(new URL('../determinism/failover-light.yaml', import.meta.url));
const locked = fileURLToPath(new URL('lock-after-restart.yaml', import.meta.url));
const setting = (...settings: string[]) => settings.flatMap((one) => ['--set', one]);

/** Runs the scenario with these settings. */
async function metricsOf(...settings: string[]): Promise<Record<string, number>> {
  const set = setting(...settings);
  const { out } = await command('run', light, '--base-only', '--json', '-', ...set);
  return JSON.parse(out).runs[0].metrics;
}

describe('pgherd explain', () => {
  test('reports no gap between writes if no client writes', async () => {
    const file = fileURLToPath(new URL('read-only.yaml', import.meta.url));
    const { status, out } = await explain(file);
    expect(status).toBe(0);
    expect(out).toContain('CPU');
    expect(out).not.toContain('Write downtime is');
  });

  test('compares a failed check with the variant that passes it, unless --base-only', async () => {
    const file = fileURLToPath(new URL('page-images.yaml', import.meta.url));
    const prose = async (...words: string[]) => {
      const { status, out } = await explain(file, ...words);
      expect(status).toBe(0);
      return out.replace(/\s+/g, ' ');
    };
    const comparison = /`unsafe` passes this check .* sets `postgresql.full_page_writes` to off/;
    expect(await prose()).toMatch(comparison);
    expect(await prose('--base-only')).not.toMatch(comparison);
    expect(await prose('--variant', 'same')).toMatch(/variants\.unsafe\S+ fails .* same reason/);
  });

  test('--plans shows statements with their plans', async () => {
    const { status, out } = await explain('index-cliff', '--plans');
    expect(status).toBe(0);
    const [plan, simulated] = out.split('    Simulated: ');
    expect(plan!.replace(/time=[\d.]+/g, 'time=...')).toBe(
      'place:\n    INSERT INTO orders (account, total) VALUES ($1, 19.90)\n\n' +
        '  Plan\n    Insert on orders  (cost=0.00..0.01 rows=0 width=0)' +
        ' (actual time=... rows=0.00 loops=1)\n      Buffers: shared hit=4\n' +
        '      ->  Result  (cost=0.00..0.01 rows=1 width=42)' +
        ' (actual time=... rows=1.00 loops=1)\n',
    );
    expect(simulated).toMatch(/^\d+\.\d{3} ms, shared hit=\d+( read=\d+)?\n$/);
  });

  test('--plans follows --variant', async () => {
    const plans = (...more: string[]) => explain('index-cliff', '--plans', ...more);
    const changed = await plans('--set', 'workload.statistics.orders.rows=100M');
    expect((await plans('--variant', 'outgrown')).out).toBe(changed.out);
    expect((await plans('--variant', 'time-ordered')).out).not.toBe((await plans()).out);
    expect((await plans('--variant', 'absent')).status).toBe(2);
  });

  test('--plans shows no time for a statement that times out', async () => {
    const slow = ['hardware.db.disk.read=700s', 'start={os_cache: cold, buffers: cold}'];
    const set = slow.flatMap((one) => ['--set', one]);
    const { out } = await explain('index-cliff', '--plans', ...set);
    expect(out).toMatch(/\n {4}Simulated: stopped before completion\n$/);
  });

  test('breaks a failover into phases and simulates each alternative', async () => {
    const { status, out } = await explain(light);
    expect(status).toBe(0);
    const [, lasted] =
      /failover from pg1 to pg\d: ([\d.]+) s (?:of write downtime|until .*), starting at 8/.exec(
        out,
      )!;
    const [, detection] =
      /failure detection +([\d.]+) s {2}█+\n +the leader key expires ttl \(20s\)/.exec(out)!;
    expect(out).not.toMatch(/^ {4}[a-z ]+ 0 s$/m);
    const [, other] = new RegExp(`with haproxy.inter=1s: ([\\d.]+) s instead of ${lasted} s`).exec(
      out,
    )!;
    const answer = out.split('\n\n ')[0]!.replaceAll('\n', ' ');
    expect(answer).toContain(`is failure detection, which takes ${detection} s.`);
    const sooner = await metricsOf('haproxy.inter=1s');
    expect(Number(other)).toBeCloseTo(sooner['failover.total.max']!, 1);
    expect(out).toMatch(/client backend time by wait event, without idle time\n {4}\S+ +\d/);
    expect(out).not.toContain('Client.ClientRead');
  });

  test('begins with a lock that outlasts a restart, which is not reconnecting', async () => {
    const { out } = await explain(locked);
    const answer = out.split('\n\n')[0]!.replaceAll('\n', ' ');
    expect(answer).toMatch(/because statements wait for a table lock .* begins when db crashes/);
    expect(out).toMatch(/reconnecting +\d.*the wait of writes on db +ongoing\n.* table lock/s);
    expect(out).not.toMatch(/could not connect|go without service/);
  });

  test('leaves the changes that make no difference to --verbose', async () => {
    expect((await explain(locked)).out).not.toContain('no difference');
    expect((await explain(locked, '--verbose')).out).toMatch(/with .*: no difference/);
  });

  test('leaves the settings of a managed service to --verbose', async () => {
    const words = ['managed-databases', '--variant', 'aurora'];
    expect((await explain(...words)).out).not.toContain('with aurora.');
    expect((await explain(...words, '--verbose')).out).toContain('with aurora.');
  });

  test('reports an outage when no standby replaces the primary', async () => {
    const set = setting('faults=[{at: 2s, power_off: pg1}]', 'duration=4s');
    const { out } = await explain(light, ...set);
    expect(out).toMatch(
      /pg1 is lost, and no server takes over: still ongoing .*, starting at 2\.000 s/,
    );
    expect(out).toMatch(/detection +ongoing\n +the leader key expires ttl/);
  });

  test('reports clients that HAProxy leaves on the old primary as recovering later', async () => {
    const handOver = ['faults=[{at: 2s, switchover: pg2}]', 'duration=14s', 'haproxy.inter=1s'];
    const { out } = await explain(light, ...setting(...handOver, 'lesson=What is to be seen.'));
    expect(out).toMatch(/events in.*\n {2}what the scenario teaches\n {2}What is to be seen\.\n$/s);
    const [, late] = /`app` clients cannot write for ([\d.]+) s, which is longer than any/.exec(
      out,
    )!;
    const [, other] = new RegExp(`haproxy.fall=1: ([\\d.]+) s instead of ${late} s`).exec(out)!;
    const group = 'clients.app.outage.write';
    expect(Number(late)).toBeCloseTo((await metricsOf(...handOver))[group]!, 1);
    expect(Number(other)).toBeCloseTo((await metricsOf(...handOver, 'haproxy.fall=1'))[group]!, 1);
  });

  test.each([
    [['async-failover', '--variant', 'snyc'], 'did you mean sync?'],
    [['group-commit', '--plans'], 'no plans to show; add a workload.schema'],
    [['nothing-like-it', '--plans'], 'no such file'],
  ])('%j is refused', async (words, why) => {
    const { status, out, err } = await explain(...words);
    expect([status, out]).toEqual([2, '']);
    expect(err).toContain(why);
  });
});

test('the first remedy for commits lost in a split brain prevents the loss', async () => {
  const { out } = await explain(fileURLToPath(new URL('returning-primary.yaml', import.meta.url)));
  const [first] = out.replace(/\s+/g, ' ').split('trade-off');
  expect(first).toMatch(/with \S*(rejoin|fencing).* commits.lost is 0 instead of [1-9]/);
  expect(out).not.toContain('due to running on a CPU');
});
