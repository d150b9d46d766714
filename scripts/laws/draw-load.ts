/** Draws a schema and a mixed load from a seed. By default both are small, and runs cheap. */
import { type Choices, onceIn, oneOf } from '../../src/testing/choices.ts';

interface DrawnTable {
  readonly name: string;
  readonly rows: number;
  readonly width: number;
}

/** The rows that a table may have. */
const SMALL = [20_000, 100_000, 300_000];

const KEYS = [
  (rows) => `random(1, ${rows})`,
  (rows) => `random(${rows / 2}, ${(3 * rows) / 4})`,
  (rows) => `random_zipfian(1, ${rows}, 1.1)`,
  (rows) => `${rows + 1} - random_exponential(1, ${rows}, 6)`,
];

const READS = {
  lookup: (table) => `SELECT body FROM ${table} WHERE id = :k;`,
  range: (table) => `SELECT body FROM ${table} WHERE id BETWEEN :k AND :k + 20;`,
  by_owner: (table) => `SELECT id, body FROM ${table} WHERE owner = 1 + :k / 5;`,
};
const WRITES = {
  change: (table) =>
    `\\set v random(100, 5000)\nUPDATE ${table} SET amount = amount + :v WHERE id = :k;`,
  add: (table) => `INSERT INTO ${table} (owner, amount, body) VALUES (1 + :k / 5, 1, 'x');`,
};

/** Returns a table's SQL and its entry of `workload.statistics`. */
export function definitionOf({ name, rows, width }: DrawnTable) {
  return {
    sql:
      `CREATE TABLE ${name} (id bigserial PRIMARY KEY, owner int, amount int, body text);\n` +
      `CREATE INDEX ON ${name} (owner);\n`,
    statistics: { [name]: { rows, columns: { owner: { distinct: rows / 5 }, body: { width } } } },
  };
}

/** Returns the keys of `workload` other than `clients`, and a mix of reads and writes to run. */
export function drawLoad(choices: Choices, sizes: readonly number[] = SMALL) {
  const tables = ['a', 'b', 'c'].slice(0, choices.integer(1, 3)).map((name) => ({
    name,
    rows: oneOf(choices, sizes),
    width: oneOf(choices, [30, 150, 400]),
  }));
  const kinds = [READS, WRITES, ...(onceIn(choices, 2) ? [READS] : [])];
  const scripts = kinds.map((statements, i) => {
    const { name, rows } = oneOf(choices, tables);
    const [kind, sql] = oneOf(choices, Object.entries(statements));
    return [`${kind}_${i}`, `\\set k ${oneOf(choices, KEYS)(rows)}\n${sql(name)}\n`];
  });
  const definitions = tables.map(definitionOf);
  return {
    workload: {
      schema: definitions.map(({ sql }) => sql).join(''),
      statistics: Object.assign({}, ...definitions.map(({ statistics }) => statistics)),
      transactions: {
        ...Object.fromEntries(scripts),
        report: `SELECT sum(amount) FROM ${tables[0].name} WHERE id < 4000;`,
      },
    },
    mix: Object.fromEntries(scripts.map(([name]) => [name, choices.integer(1, 6)])),
  };
}
