import { describe, expect, test } from 'vitest';
import { loadScenario } from '../../src/run/load.ts';
import { metric, play } from '../published/run.ts';

const SOCKET = '/var/run/postgresql';

function scenario(client: string, { servers = 'pg1: {host: box}', more = '' } = {}): string {
  return `
warmup: 20ms
duration: 120ms
hardware:
  box:
    cores: 4
    profile: {loopback: 40us, costs: {loopback_message: 30us}, processor: {cache_refill: 0}}
hosts: {box: {hardware: box}, other: {}}
servers: {${servers}}
${more}
workload:
  pgbench: {scale: 1}
  transactions: {read: {builtin: select-only}}
  clients: {app: {run: read, ${client}}}
`;
}

/** Returns the latency and the host's CPU time of a transaction, in microseconds. */
function times(...given: Parameters<typeof scenario>) {
  const result = play(scenario(...given));
  const busy = 4 * metric(result, 'servers.pg1.cpu.utilization');
  const cpu = (1e6 * busy) / metric(result, 'throughput.tps');
  return { latency: 1e6 * metric(result, 'latency.mean'), cpu };
}

function problems(...given: Parameters<typeof scenario>): string {
  const loaded = loadScenario(scenario(...given));
  return loaded.ok ? '' : JSON.stringify(loaded.problems);
}

describe('a Unix socket', () => {
  const unix = times(`host: box, connect: ${SOCKET}`);

  test("saves TCP's CPU time and half of the loopback delay in each direction", () => {
    const tcp = times('host: box, connect: pg1');
    expect(tcp.cpu - unix.cpu).toBeCloseTo(30, 0);
    expect(tcp.latency - unix.latency).toBeCloseTo(30 + 40, 0);
  });

  test('works in a host list, and ignores sslmode as libpq does', () => {
    expect(times('host: box, connect: {hosts: [/tmp, pg1], sslmode: require}')).toEqual(unix);
  });

  test('is skipped in a host list if its server does not suit', () => {
    const servers = 'pg1: {host: other}, pg2: {host: box, standby_of: pg1}';
    const latency = (hosts: string) =>
      times(`host: box, connect: {hosts: ${hosts}, target_session_attrs: primary}`, { servers })
        .latency;
    expect(latency('[/tmp, pg1]') / latency('[pg1]')).toBeCloseTo(1, 1);
  });

  test("connects a pooler to its host's server", () => {
    const through = (server: string) =>
      times('host: box, connect: pgbouncer.main', {
        more: `pgbouncer: {main: {host: box, server: ${server}}}`,
      });
    expect(through('pg1').latency - through(SOCKET).latency).toBeCloseTo(30 + 40, 0);
  });

  test.each([
    ['local all all peer', SOCKET, true],
    ['local all all peer', 'pg1', false],
    ['host all all all trust', SOCKET, false],
    ['local all postgres peer\\nlocal all all reject', SOCKET, false],
  ])('with "%s" in pg_hba.conf, %s connects: %s', (hba, target, connects) => {
    const servers = `pg1: {host: box, pg_hba: "${hba}"}`;
    const result = play(scenario(`host: box, connect: ${target}`, { servers }));
    expect(metric(result, 'throughput.tps') > 0).toBe(connects);
  });

  test("needs exactly one server on the client's host", () => {
    expect(problems(`connect: ${SOCKET}`)).toContain('give it `host: box`');
    expect(problems(`host: other, connect: {hosts: ${SOCKET}}`)).toContain('give it `host: box`');
    const servers = 'pg1: {host: box}, pg2: {host: box}';
    expect(problems(`host: box, connect: ${SOCKET}`, { servers })).toContain('pg1 and pg2 share');
  });
});
