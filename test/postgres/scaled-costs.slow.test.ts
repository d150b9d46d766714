/** The kernel takes whole nanoseconds, but a profile makes every scaled cost a fraction. */
import { expect, test } from 'vitest';
import { plannedMetrics } from '../helpers/planned-metrics.ts';
import { planningServer } from '../helpers/planning-server.ts';

const server = planningServer();

const transactions = {
  parallel: 'SELECT count(*) FROM visits WHERE seconds = $1;',
  join: 'SELECT p.id, count(*) FROM pages p JOIN links l ON l.page = p.id GROUP BY 1 ORDER BY 2;',
  partitions: 'SELECT * FROM days WHERE n = $1;',
  range: 'UPDATE pages SET hits = hits + 1 WHERE id BETWEEN 10 AND 30;',
  referring: 'INSERT INTO links (page) VALUES ($1);',
  routine: 'SELECT touch($1);',
  index: 'BEGIN; CREATE INDEX extra ON pages (hits); ROLLBACK;',
};

test.each(['fifo', 'eevdf'])(
  'every kind of work runs with odd scales under %s',
  async (scheduler) => {
    const costs = { message: '5.003us', row_scale: 0.7777, planning_scale: 1.3333 };
    const metrics = await plannedMetrics(server(), {
      duration: '1s',
      warmup: '0s',
      hardware: { db: { cores: 4, profile: { costs, processor: { scheduler } } } },
      servers: { main: { hardware: 'db' }, copy: { hardware: 'db', standby_of: 'main' } },
      workload: {
        schema: `
        CREATE TABLE visits (id bigint, seconds int, note text);
        CREATE TABLE pages (id int PRIMARY KEY, hits int);
        CREATE TABLE links (page int REFERENCES pages);
        CREATE TABLE days (day int, n int) PARTITION BY HASH (day);
        CREATE FUNCTION touch(k int) RETURNS void LANGUAGE plpgsql
          AS $$ BEGIN UPDATE pages SET hits = 0 WHERE id = k; END $$;`,
        partitions: { days: { hash: 3 } },
        statistics: {
          visits: { rows: 500_000 },
          pages: { rows: 900 },
          links: { rows: 900 },
          days: { rows: 900 },
        },
        transactions,
        clients: Object.fromEntries(
          Object.keys(transactions).map((run) => [
            run,
            { count: 1, think: '200ms', run, connect: 'main' },
          ]),
        ),
      },
    });
    for (const name of Object.keys(transactions)) {
      expect(metrics[`transactions.${name}.latency.max`], name).toBeGreaterThan(0);
    }
  },
);
