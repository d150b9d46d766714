import { describe, expect, test } from 'vitest';
import { analyzeTransaction } from '../../../../src/run/analyze.ts';
import { simulate } from '../../../../src/run/simulate.ts';
import { nodesOf } from '../../../../src/sql/compile/plan.ts';
import { planningServer } from '../../../helpers/planning-server.ts';
import { loadScript } from './shop.ts';

const server = planningServer();

const FREQUENCIES = [0.02, 0.01, 0.005];
const CLINIC = {
  schema: `CREATE TYPE stage AS ENUM ('done', 'new', 'late');
    CREATE TABLE wards (id int PRIMARY KEY);
    CREATE TABLE visits (id bigserial PRIMARY KEY, patient int, ward int REFERENCES wards,
      code text, at timestamptz DEFAULT now(), day date, fee float8, tags int[]);
    CREATE INDEX ON visits (patient); CREATE INDEX ON visits (ward); CREATE INDEX ON visits (code);
    CREATE INDEX ON visits (at); CREATE INDEX ON visits (day); CREATE INDEX ON visits (fee);
    CREATE INDEX ON visits USING gin (tags);
    CREATE TABLE doses (visit bigint REFERENCES visits, n int, PRIMARY KEY (visit, n));
    CREATE TABLE tasks (id bigserial PRIMARY KEY, stage stage, kind varchar(9), is_sent boolean,
      due timestamptz DEFAULT now());
    CREATE INDEX staged ON tasks (due) WHERE stage = 'new';
    CREATE INDEX kinds ON tasks (due) WHERE kind IN ('mail', 'call');
    CREATE INDEX unsent ON tasks (id) WHERE NOT is_sent;`,
  statistics: {
    wards: { rows: 2000 },
    visits: {
      rows: 365_000,
      columns: {
        patient: { distinct: 36_500 },
        ward: { frequencies: FREQUENCIES },
        code: { distinct: 2000, frequencies: FREQUENCIES },
        at: { distinct: -1, correlation: 1 },
        day: { distinct: 365, correlation: 1 },
        fee: { distinct: 3650 },
        tags: { elements: 1, distinct_elements: 36_500 },
      },
    },
    doses: { rows: 1_460_000 },
    tasks: { rows: 50_000 },
  },
};
/** The mean rows of a value that is drawn by its frequency: the rows times the sum of squares. */
const TYPICAL = 365_000 * (0.02 ** 2 + 0.01 ** 2 + 0.005 ** 2 + 0.965 ** 2 / 1997);

/** Loads statements that each have their own entry in `workload.statements`. */
async function load(cases: readonly (readonly [string, object, ...unknown[]])[]) {
  const script = cases.map(([sql], i) => sql.replace(/^(?!\\)/m, `-- name: s${i}\n`)).join(';\n');
  const statements = Object.fromEntries(cases.map(([, fit], i) => [`s${i}`, fit]));
  const loaded = await loadScript(server(), script, 'simple', { ...CLINIC, statements });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ why }) => why).join('\n'));
  const plans = loaded.scenario.workload.plans!.statements;
  return { loaded, plans };
}

const times = (factor: number) => ({ selectivity_factor: factor });
const visits = (where: string) => `SELECT * FROM visits WHERE ${where}`;

test('the planner and the simulator both find the rows that a statement selects', async () => {
  const cases = [
    [visits('id BETWEEN $1 AND $2'), times(7), 700],
    [visits('at > $1'), times(3), 300],
    [visits('at BETWEEN now() - $1::interval AND now() - $2::interval'), {}, 100],
    [visits('at >= now() - interval $1 AND at < now() - interval $2'), times(20), 2000],
    [visits('at > now() - $1'), times(5), 500],
    [visits("at > now() - $1 * interval '1 day'"), times(5), 500],
    [visits('at > now() - $1 * interval $2'), times(5), 500],
    [visits('at > now() - ($1 || $2)::interval'), times(5), 500],
    [visits('at > now() - make_interval(days => $1)'), times(2), 2000],
    [visits('at > now() - interval $1 day'), times(2), 2000],
    [visits('day >= current_date - $1'), times(3), 3000],
    [visits('at < now() - $1'), times(4), 400],
    [visits("at BETWEEN now() - interval '3 days' AND now() - interval '1 day'"), {}, 2000],
    [visits("at >= '2019-03-01' AND at < '2019-03-04'"), {}, 3000],
    [visits("day >= '2024-03-01' AND day < '2024-03-04'"), {}, 3000],
    [visits('at >= to_timestamp(1551398400) AND at < to_timestamp(1551657600)'), {}, 3000],
    [visits('at >= to_timestamp($1) AND at < to_timestamp($2)'), times(6), 600],
    [visits('at > to_timestamp($1::bigint)'), times(6), 600],
    [visits('fee BETWEEN 101 AND 130'), {}, 3000],
    [visits('patient = $1'), times(25), 250],
    [visits('patient = $1'), times(0.3), 3],
    [visits('patient = $1'), times(1e6), 365_000],
    [visits('id = ANY($1)'), times(4), 40],
    [visits('id = $1'), times(4), 1],
    ['SELECT * FROM visits JOIN doses ON visit = id WHERE id = $1', times(5), 20],
    [visits('ward = 2'), {}, 3650],
    [`\\set n 3\n${visits('code = :n')}`, {}, 1825],
    [`${visits('id > $1')} ORDER BY id LIMIT $2`, times(3), 60],
  ] as const;
  const { loaded, plans } = await load(cases);
  const analyzed = analyzeTransaction(loaded.scenario, 'work');
  cases.forEach(([sql, , rows], i) => {
    const found = analyzed[i]!.analyzed!.nodes[0]!.rows;
    expect.soft(Math.abs(found / rows - 1), `${sql} finds ${found}`).toBeLessThan(0.05);
    const planned = plans[i]!.custom[0]!['Plan Rows'];
    expect.soft(Math.abs(planned / rows - 1), `${sql} expects ${planned}`).toBeLessThan(0.1);
  });
});

test('a factor multiplies the rows of a match', async () => {
  const matches = [visits('tags @> $1'), visits('code LIKE $1')];
  const { loaded } = await load(matches.flatMap((sql) => [1, 6].map((k) => [sql, times(k)])));
  const rows = analyzeTransaction(loaded.scenario, 'work').map((s) => s!.analyzed!.nodes[0]!.rows);
  expect(rows[1]! / rows[0]!).toBeCloseTo(6, 0);
  expect(rows[3]! / rows[2]!).toBeCloseTo(6, 0);
});

describe('a skewed column', () => {
  test('the planner expects the mean rows of the drawn values', async () => {
    const cases = [0.1, 0.5, 1, 4, 40].flatMap((k) =>
      ['ward', 'code'].map((column) => [visits(`${column} = $1`), times(k), k] as const),
    );
    const { plans } = await load(cases);
    cases.forEach(([, , k], i) => {
      for (const plan of [plans[i]!.generic, plans[i]!.custom[0]!]) {
        expect(plan['Plan Rows'] / (k * TYPICAL)).toBeCloseTo(1, 1);
      }
    });
  });

  test('a key is drawn by the frequencies of the column that refers to it', async () => {
    const { plans } = await load([
      ['UPDATE wards SET id = id WHERE id = $1', {}],
      ['INSERT INTO visits (ward) VALUES ($1)', {}],
    ]);
    for (const { parameters } of plans) {
      expect(parameters![0]!.chances).toEqual(FREQUENCIES.map((each) => expect.closeTo(each)));
    }
  });
});

test('keys come from the active share, which needs no other plans', async () => {
  const sql = 'DELETE FROM tasks WHERE id = ANY($1)';
  const { loaded, plans } = await load([[sql, { active_share: 0.0004 }]]);
  const { metrics } = simulate(loaded.runs[0]!);
  expect(metrics['servers.main.tables.tasks.live_tuples.end']).toBe(50_000 - 20);
  expect(plans).toEqual((await load([[sql, {}]])).plans);
});

describe("a parameter in the predicate of a partial index takes the predicate's value", () => {
  const claim = (where: string, order = 'due') =>
    `SELECT id FROM tasks WHERE ${where} ORDER BY ${order} LIMIT $9 FOR UPDATE SKIP LOCKED`;

  test('so that the index is used', async () => {
    const cases = [
      [claim('stage = $1'), {}, 'staged'],
      [claim('kind IN ($1, $2)'), {}, 'kinds'],
      [claim('kind = ANY($1)'), {}, 'kinds'],
      [claim('kind IN ($1 /*, ... */)'), {}, 'kinds'],
      [claim('is_sent = $1', 'id'), {}, 'unsent'],
      [
        `WITH c AS (${claim('stage = $1')}) DELETE FROM tasks USING c WHERE c.id = tasks.id`,
        {},
        'staged',
      ],
      ['SELECT * FROM tasks WHERE stage = $1 ORDER BY due LIMIT 5', {}, 'staged'],
    ] as const;
    const { plans } = await load(cases);
    cases.forEach(([sql, , index], i) => {
      const used = nodesOf(plans[i]!.generic).map((node) => node['Index Name']);
      expect.soft(used, sql).toContain(index);
    });
  });

  test('but not if the index is of no use', async () => {
    const { plans } = await load([['SELECT count(*) FROM tasks WHERE stage = $1', {}]]);
    expect(plans[0]!.parameters![0]!.source).toEqual({ kind: 'uniform', low: 1, high: 3 });
  });

  test('and a claim reads what it does with the literal', async () => {
    const buffers = async (stage: string) => {
      const sql = `UPDATE tasks SET stage = $1 WHERE id = (${claim(`stage = ${stage}`)})`;
      const { metrics } = simulate((await load([[sql, {}]])).loaded.runs[0]!);
      return metrics['transactions.work.buffers_hit.p50'];
    };
    expect(await buffers('$2')).toBe(await buffers("'new'"));
  });
});
