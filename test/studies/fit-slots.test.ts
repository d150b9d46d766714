import { expect, test } from 'vitest';
import { factorWithinSlots } from '../../src/studies/fit/slots.ts';
import { load } from '../scenario/support.ts';

const OPEN = 'app: {count: 37, rate: 10/s}';

// Of the 100 slots, 3 are reserved for superusers.
test.each([
  [OPEN, Infinity],
  [`${OPEN}, cron: {count: 1, every: 1s}`, Infinity],
  [`${OPEN}, cron: {count: 2}`, 30],
  [`${OPEN}, cron: {count: 2}, more: {count: 4}`, 10],
  [`${OPEN}, cron: {count: 2}, readers: {count: 90, rate: 10/s, connect: pg2}`, 30],
  [`${OPEN}, cron: {count: 2}, readers: {count: 10, connect: pg2}`, 9],
  ['app: {count: 200}', 1],
])('the clients {%s} can connect at %d times the load', (clients, factor) => {
  const { runs } = load(`
servers: {pg1: {}, pg2: {standby_of: pg1}}
workload: {clients: {${clients}}}`);
  expect(factorWithinSlots(runs[0].scenario)).toBe(factor);
});
