import { expect, test } from 'vitest';
import { importGuesses } from '../../src/cli/import-guesses.ts';

// Stored files have these comments, so they must not follow a change of `MARKS`.
const imported = (origin: string) => `
hardware:
  db: {cores: 4, memory: 8GB, disk: nvme} # guessed; latency depends on it
workload:
  statistics:
    # guessed
    events:
      rows: 100000
    orders: {rows: 100000} # guessed
    products: {rows: 5000}
  clients:
    app:
      count: 16 # guessed
      rate: 95/s # ${origin}
`;

test('guessed row counts, hardware and load are reported', () => {
  const { workload, hardware } = importGuesses(imported('guessed'));
  expect(hardware).toBe(true);
  expect(workload.map(({ code }) => code)).toEqual(['guessed-statistics', 'assumed-value']);
  expect(workload.map(({ text }) => text)).toEqual([
    expect.stringContaining('row counts of events, orders are guesses'),
    expect.stringContaining('the load is a guess; correct workload.clients.app.rate'),
  ]);
});

test('a mean load is reported until --set replaces it', () => {
  const text = imported('the mean over 24 h');
  expect(importGuesses(text).workload[1].text).toContain('the mean over 24 h, not the peak');
  const set = ['workload.clients.app.rate=1/s', 'workload.statistics={}', 'hardware.db.cores=2'];
  expect(importGuesses(text, set)).toEqual({ workload: [], hardware: false });
});
