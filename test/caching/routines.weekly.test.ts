import { expect, test } from 'vitest';
import { loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';
import type { PlanRequest } from '../../src/sql/compile/request.ts';
import { ask } from '../../src/sql/planner/ask.ts';
import { planningServer } from '../helpers/planning-server.ts';

const postgres = planningServer();

const schema = `CREATE TABLE items (id int PRIMARY KEY, qty int);
  CREATE TABLE moves (id serial PRIMARY KEY);
  CREATE FUNCTION bump() RETURNS void LANGUAGE plpgsql AS
    'BEGIN UPDATE items SET qty = qty + 1 WHERE id = 1; END';
  CREATE FUNCTION moved() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN PERFORM bump(); RETURN NEW; END';
  CREATE TRIGGER moved AFTER INSERT ON moves FOR EACH ROW EXECUTE FUNCTION moved();`;

// A read hits if the previous request was a read too: 300 of 400 a second.
test.each(['SELECT bump();', 'INSERT INTO moves DEFAULT VALUES;'])(
  'the write inside %s invalidates a cached result',
  async (write) => {
    const scenario = {
      duration: '5s',
      warmup: '0s',
      servers: { main: {} },
      cache: { redis: { ttl: '1h', invalidate: 'on-write', transactions: 'total' } },
      workload: {
        schema,
        statistics: { items: { rows: 10 }, moves: { rows: 10 } },
        transactions: { total: 'SELECT sum(qty) FROM items;', write },
        clients: {
          readers: { count: 4, rate: '300/s', run: 'total' },
          writers: { count: 2, rate: '100/s', run: 'write' },
        },
      },
    };
    const text = JSON.stringify(scenario);
    const requests: PlanRequest[] = [];
    loadScenario(text, { plans: (request) => void requests.push(request) });
    const plans = await ask(postgres(), requests[0]!);
    const { metrics } = simulate(loadScenario(text, { plans: () => plans }).runs[0]);
    expect(Math.abs(metrics['cache.hit_ratio'] - 0.75)).toBeLessThan(0.05);
  },
);
