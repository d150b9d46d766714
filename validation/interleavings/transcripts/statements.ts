/** The grammar of drawn statements. `<rule>` stands for one of that rule's alternatives. */
import type { Random } from '../../../src/kernel/random.ts';
import { pickChoice, ROW_LOCKS, TABLE_LOCKS, WAIT_POLICIES } from '../choices.ts';

/** A repeated alternative is more frequent. */
const RULES: Readonly<Record<string, readonly string[]>> = {
  key: ['1', '1', '2', '2', '3', '4'],
  newKey: ['1', '4', '4', '5'],
  value: ['10', '20', '25', '30', '40'],
  text: ["'x'", "'y'", "'z'", 'NULL'],
  filter: ['id = <key>', 'id = <key>', '<predicate>', '<predicate>'],
  predicate: [
    'v = <value>',
    'v > <value>',
    'v <= <value>',
    'v % 20 = 0',
    "k = 'x'",
    'k IS NULL OR v < <value>',
    'id IN (<key>, <key>)',
    'id BETWEEN 2 AND 4',
    'v = (SELECT max(v) FROM t)',
  ],
  change: ['v = v + 10', 'v = v - 15', 'v = v * 2', 'v = <value>', 'k = <text>'],
  returning: ['', '', ' RETURNING *', ' RETURNING id, v'],
  row: ['(<newKey>, <value>, <text>)'],
  strength: ROW_LOCKS,
  policy: WAIT_POLICIES,
  mode: TABLE_LOCKS,
  select: [
    'SELECT * FROM t',
    'SELECT * FROM t WHERE <filter>',
    'SELECT v FROM t WHERE <filter>',
    'SELECT id, v FROM t ORDER BY v DESC, id LIMIT 2',
    '<aggregate>',
  ],
  aggregate: [
    'SELECT count(*), sum(v) FROM t WHERE <predicate>',
    'SELECT avg(v), min(k), count(k) FROM t',
    'SELECT k, sum(v) FROM t GROUP BY k ORDER BY k',
    'SELECT EXISTS (SELECT 1 FROM t WHERE <filter>)',
  ],
  update: ['UPDATE t SET <change> WHERE <filter><returning>'],
  delete: ['DELETE FROM t WHERE <filter><returning>'],
  insert: [
    'INSERT INTO t VALUES <row><returning>',
    'INSERT INTO t VALUES <row>, <row>',
    'INSERT INTO t SELECT <newKey>, sum(v) FROM t WHERE <predicate><returning>',
  ],
  write: ['<update>', '<update>', '<update>', '<insert>', '<delete>'],
  changeKey: ['UPDATE t SET id = <newKey> WHERE id = <key>'],
  upsert: ['INSERT INTO t VALUES <row> ON CONFLICT <action><returning>'],
  action: [
    'DO NOTHING',
    '(id) DO UPDATE SET v = t.v + excluded.v',
    '(id) DO UPDATE SET v = excluded.v WHERE t.v < excluded.v',
  ],
  lock: [
    'SELECT * FROM t WHERE <filter> FOR <strength><policy>',
    'SELECT * FROM t WHERE <filter> ORDER BY id FOR <strength>',
    'SELECT id, v FROM t ORDER BY v, id LIMIT 1 FOR <strength><policy>',
  ],
  constraint: ['UNIQUE', 'NOT NULL CHECK (v BETWEEN 0 AND 40)', 'UNIQUE CHECK (v > 0)'],
  reference: ['', '', ' ON DELETE CASCADE', ' ON DELETE SET NULL ON UPDATE CASCADE'],
  child: [
    'INSERT INTO child (parent) VALUES (<key>) RETURNING *',
    'INSERT INTO child (parent) VALUES (<key>)',
    'UPDATE child SET parent = <key> WHERE id = 1',
    'DELETE FROM child WHERE parent = <key>',
    'SELECT id FROM t WHERE id IN (SELECT parent FROM child)',
  ],
  declare: [
    'DECLARE c CURSOR FOR SELECT * FROM t ORDER BY id',
    'DECLARE c CURSOR FOR SELECT * FROM t WHERE <predicate> ORDER BY v, id',
    'DECLARE c CURSOR FOR SELECT * FROM t ORDER BY id FOR <strength>',
  ],
  fetch: ['FETCH c', 'FETCH c', 'FETCH 2 FROM c', 'FETCH ALL FROM c', 'MOVE c'],
  versions: [
    'SELECT ctid, * FROM t',
    'SELECT ctid, xmax = 0 AS untouched, id FROM t',
    'UPDATE t SET <change> WHERE id = <key> RETURNING ctid',
  ],
  vacuum: ['VACUUM t', 'VACUUM t', 'VACUUM t', 'VACUUM FREEZE t', 'VACUUM FULL t'],
  ddl: [
    'ALTER TABLE t ADD COLUMN n int',
    'ALTER TABLE t ADD COLUMN n int DEFAULT 7',
    'ALTER TABLE t DROP COLUMN k',
    'ALTER TABLE t ADD CHECK (v < 40)',
    'CREATE INDEX ON t (v)',
    'LOCK t IN <mode> MODE',
    'LOCK t IN <mode> MODE NOWAIT',
    'TRUNCATE t',
    'ANALYZE t',
    'DROP TABLE t',
  ],
  exclusive: ['LOCK t', 'TRUNCATE t', 'ALTER TABLE t ADD COLUMN n int'],
  end: ['COMMIT', 'COMMIT', 'COMMIT', 'COMMIT', 'ROLLBACK'],
  leave: ['ROLLBACK TO p', 'ROLLBACK TO p', 'RELEASE p'],
};

export function expandRules(random: Random, template: string): string {
  return template.replace(/<(\w+)>/g, (_, rule: string) =>
    expandRules(random, pickChoice(random, RULES[rule]!)),
  );
}
