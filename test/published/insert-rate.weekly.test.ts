/**
 * Insert rate by table size. R. Kiefer ("TimescaleDB vs. PostgreSQL for time-series", 2017) saw it
 * fall from 115,000 to 5,000 rows a second on the way to a billion rows. F. Coelho ("PostgreSQL vs
 * TimescaleDB", 2019) saw no decline up to four billion rows without an index on random keys. The
 * simulated host is much smaller than theirs (320 MB of memory, gp3), so only the shape is
 * compared.
 */
import { describe, expect, test } from 'vitest';
import { BuiltTree } from '../../src/postgres/btree/btree-layout.ts';
import type { PlanAnswer } from '../../src/sql/compile/request.ts';
import { answer, answerWith, bigint, column, index, node, table } from '../sql/compile/fixtures.ts';
import { metric, play } from './run.ts';

const MILLION = 1_000_000;
const ROWS = [0.4, 2, 8, 40, 250].map((millions) => millions * MILLION);
const BUFFERS = (64 * 1024 * 1024) / 8192;
/** A row of two bigints: a 4-byte line pointer, a 24-byte header and 16 bytes of data. */
const HEAP_ROWS_PER_PAGE = Math.floor((8192 - 24) / (4 + 24 + 16));

/** The plan for `events (id, device)`, with an index on `device` if `hasRandomKey`. */
function events(rows: number, hasRandomKey: boolean): PlanAnswer {
  const columns = [
    column('id', { ...bigint, isIdentity: true }),
    column('device', { ...bigint, default: hasRandomKey ? 'random()' : null }),
  ];
  const indexes = [
    index('events_pkey', [1], columns, { unique: true, primary: true }),
    ...(hasRandomKey ? [index('events_device_idx', [2], columns)] : []),
  ];
  const plan = node('ModifyTable', {
    ...{ Operation: 'Insert', 'Relation Name': 'events', Schema: 'public' },
    Plans: [node('Result')],
  });
  const nothing = { width: null, nullFraction: null, common: [], histogram: [] };
  return {
    ...answer([{ generic: plan, custom: [plan] }]),
    catalog: { tables: [table('events', columns, indexes)] },
    facts: {
      events: { rows, columns: { device: { distinct: rows, correlation: 0, ...nothing } } },
    },
  };
}

function inserted(rows: number, hasRandomKey: boolean) {
  const text = JSON.stringify({
    warmup: '1s',
    // An index beyond shared buffers is written back in bursts, which stall all inserts.
    duration: hasRandomKey && rows > 2 * MILLION ? '6s' : '1300ms',
    network: { zones: { a: 'us-east-1' } },
    hardware: { box: { cores: 4, memory: '320MB', disk: { kind: 'gp3', size: '500GB' } } },
    servers: {
      main: {
        ...{ zone: 'a', hardware: 'box' },
        postgresql: {
          ...{ version: 15, shared_buffers: '64MB', synchronous_commit: 'off' },
          ...{ autovacuum: 'off', checkpoint_timeout: '30min', full_page_writes: 'off' },
        },
      },
    },
    workload: {
      schema: 'CREATE TABLE events ()',
      transactions: { it: 'INSERT INTO events (device) VALUES (1);' },
      clients: { all: { zone: 'a', count: 8, connect: 'main', run: 'it', protocol: 'prepared' } },
    },
  });
  const result = play(text, { plans: answerWith(events(rows, hasRandomKey)) });
  return {
    rate: metric(result, 'throughput.tps'),
    reads: metric(result, 'transactions.it.buffers_read.mean'),
  };
}

describe('insert rate by table size', () => {
  const ordered = ROWS.map((rows) => inserted(rows, false));
  const random = ROWS.map((rows) => inserted(rows, true));

  test('ascending keys: the same rate with 400,000 rows and with 250 million', () => {
    for (const { rate, reads } of ordered) {
      expect(Math.abs(rate / ordered[0]!.rate - 1)).toBeLessThan(0.1);
      expect(reads).toBeLessThan(0.05);
    }
  });

  /** Published: 115,000 and 5,000 rows a second. */
  test('random keys: the rate keeps falling once the index outgrows memory', () => {
    const rates = random.map(({ rate }) => rate);
    expect(rates[0]! / ordered[0]!.rate).toBeGreaterThan(0.75);
    // The two smallest indexes fit in shared buffers.
    expect(rates[1]! / rates[0]!).toBeCloseTo(1, 2);
    expect(rates.slice(1)).toEqual(rates.slice(1).sort((a, b) => b - a));
    expect(rates.at(-1)! / rates[0]!).toBeLessThan(0.1);
  });

  /** At best shared buffers hold this index alone, and at worst an equal share of all pages. */
  test('reads per insert equal the share of the index outside shared buffers', () => {
    ROWS.forEach((rows, i) => {
      const { pages } = new BuiltTree(rows, 8, 90, 1);
      const heap = rows / HEAP_ROWS_PER_PAGE;
      const missing = (of: number) => Math.max(0, 1 - BUFFERS / of);
      const { reads } = random[i]!;
      expect(reads, `${rows} rows`).toBeGreaterThan(missing(pages) - 0.06);
      expect(reads, `${rows} rows`).toBeLessThan(missing(2 * pages + heap) + 0.06);
    });
  });
});
