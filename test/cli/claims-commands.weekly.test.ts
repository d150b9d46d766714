/** Runs the command of every bundled claim that has one, and checks what the claim says. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from '../../scripts/shared/source.ts';
import type { ShownClaim } from '../../src/report/claims.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess as pgherd } from '../helpers/in-process.ts';

const scratch = temporaryFolder();

/** Parses the first table that `pgherd at` prints. A cell belongs to the header above it. */
function rowsOf(output: string): Record<string, string>[] {
  const [, header, ...lines] = output.split('\n\n')[0]!.trimEnd().split('\n');
  const cellsOf = (line: string) =>
    [...line.matchAll(/\S+( \S+)*/g)].map(({ 0: text, index }) => ({
      text,
      from: index,
      to: index + text.length,
    }));
  return lines.map(cellsOf).map((cells) => {
    const entries = cellsOf(header!).map(({ text, from, to }) => {
      return [text, cells.find((cell) => cell.from < to && cell.to > from)?.text ?? ''];
    });
    return Object.fromEntries(entries);
  });
}

/** Converts an LSN, written as two hexadecimal halves, to its byte position. */
function bytesOf(lsn: string | undefined): number {
  const [high, low] = lsn!.split('/').map((half) => Number.parseInt(half, 16));
  return high! * 2 ** 32 + low!;
}

const CHECKS: Record<string, (output: string) => void | Promise<void>> = {
  // test/report/view-columns.slow.test.ts compares the columns with those of the real view.
  D240(output) {
    const rows = rowsOf(output);
    const columns = Object.keys(rows[0]!);
    const positions = ['sent_lsn', 'write_lsn', 'flush_lsn', 'replay_lsn'];
    expect(columns).toEqual(expect.arrayContaining([...positions, 'replay_lag']));
    expect(rows.map((row) => row.state)).toEqual(['streaming', 'streaming']);
  },
  async D241(output) {
    const { sent_lsn, replay_lsn } = rowsOf(output).find(
      (row) => row.application_name === 'replica2',
    )!;
    const run = await pgherd(['run', 'lab-streaming', '--variant', 'delayed', '--json', '-']);
    const { metrics } = JSON.parse(run.out).runs[0];
    // The standby is 2 s behind a steady stream, which is measured for 10 s.
    const expected = (metrics['servers.primary.wal.bytes'] * 2) / 10;
    expect(Math.abs((bytesOf(sent_lsn) - bytesOf(replay_lsn)) / expected - 1)).toBeLessThan(0.15);
  },
  D243(output) {
    const [pool] = rowsOf(output);
    expect(Number(pool!.cl_active) + Number(pool!.cl_waiting)).toBe(500);
    expect(Number(pool!.sv_active) + Number(pool!.sv_idle)).toBe(10);
  },
  'D243-clients'(output) {
    expect(rowsOf(output).map((row) => row.type)).toEqual(Array(500).fill('C'));
  },
  'D243-servers'(output) {
    expect(rowsOf(output).map((row) => row.type)).toEqual(Array(10).fill('S'));
  },
  D244() {
    const text = readFileSync(join(scratch, 'lag.om'), 'utf8');
    const samples = [...text.matchAll(/^pg_replication_lag_seconds\{.*replica2.*\} (\S+)/gm)];
    expect(Number(samples.at(-1)?.[1])).toBeCloseTo(2, 0);
  },
  D245(output) {
    const [first, second] = rowsOf(output);
    expect([first!.relname, second!.relname]).toEqual(['pgbench_history', 'pgbench_accounts']);
    expect(Number(first!.n_tup_ins)).toBeGreaterThan(Number(second!.n_tup_upd));
  },
  D246(output) {
    const rows = rowsOf(output);
    const times = rows.map((row) => Number(row.total_exec_time));
    expect(times).toEqual(times.toSorted((a, b) => b - a));
    expect(rows[0]!.query).toContain('sum(abalance)');
    expect(Number(rows[0]!.calls)).toBeLessThan(Number(rows[1]!.calls));
  },
  'D247-import'(output) {
    const servers = Object.entries<{ standby_of?: string }>(parse(output).servers);
    expect(servers.map(([name, server]) => [name, server.standby_of])).toEqual([
      ['primary', undefined],
      ['replica1', 'primary'],
      ['replica2', 'primary'],
    ]);
  },
  D254(output) {
    const { pg1, replica1 } = parse(output).servers;
    expect([pg1.standby_of, replica1.standby_of, replica1.slot]).toEqual([undefined, 'pg1', true]);
  },
  D253(output) {
    expect(output).toMatch(/Index Scan .*\(actual time=[\d.]+ rows=1\.00 loops=1\)/);
    expect(output).toMatch(/Buffers: shared (hit|read)=\d+/);
  },
};

const listing = await pgherd(['claims', '--verdict', 'demonstrated', '--json']);
const claims: ShownClaim[] = JSON.parse(listing.out).claims;

it('every demonstrated claim has a check', () => {
  expect(claims.map(({ id }) => id).sort()).toEqual(Object.keys(CHECKS).sort());
});

it.each(claims)('$id: $command', async ({ id, command }) => {
  const [, ...words] = [...command!.matchAll(/'([^']*)'|\S+/g)].map(([all, text]) => text ?? all);
  const located = words.map((word) =>
    word.startsWith('docs/') ? join(ROOT, word) : word.endsWith('.om') ? join(scratch, word) : word,
  );
  const { status, out, err } = await pgherd(located);
  expect(status, err).toBe(0);
  await CHECKS[id]!(out);
});

it('a cancelled standby query reports the message that the fact of X13 quotes', async () => {
  const { out } = await pgherd(['explain', 'feedback-on', '--variant', 'running']);
  const events = out.slice(out.indexOf('events in `running`')).replace(/\s+/g, ' ');
  expect(events).toContain('pg2: canceling statement due to conflict with recovery');
  expect(events).not.toContain('canceled on conflict');
});
