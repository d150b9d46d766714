/** With a planner, no statement loads that Postgres's parser rejects. */
import { beforeAll, expect, test } from 'vitest';
import { lexStatement } from '../../../src/sql/compile/lex.ts';
import { readCommand } from '../../../src/sql/compile/partitions/commands.ts';
import { readScript } from '../../../src/sql/compile/reader.ts';
import { loadParser, parseSql } from '../../../src/sql/parse/parser.ts';
import { Tokens } from '../../../src/sql/script/lexer.ts';
import { parseCheckedScript } from '../../../src/sql/script/parse.ts';
import { postgresTrees } from '../../helpers/ddl.ts';
import { CHECKED_DDL, damaged, UNCHECKED_DDL } from '../../helpers/ddl-forms.ts';

beforeAll(loadParser);

const T = 'pgbench_tellers';

/** Statements with a space between any two tokens, and the script around them. */
const CORPUS: Record<string, { forms: string[]; before?: string; after?: string; every?: number }> =
  {
    'common DDL': { forms: CHECKED_DDL },
    // These forms all go to Postgres's parser, so a sample of the damage is enough.
    'other DDL': { forms: UNCHECKED_DDL.map((sql) => sql.replace(/[(),]/g, ' $& ')), every: 11 },
    settings: {
      forms: [
        "SET LOCAL lock_timeout = '1s'",
        'SET SESSION synchronous_commit TO on',
        "SET search_path TO app , public , 'x'",
        'SET app . tenant = - 1.5',
        'SET work_mem TO DEFAULT',
        'SET work_mem FROM CURRENT',
        ...["'UTC'", 'LOCAL', '- 8', 'utc', "INTERVAL '1' HOUR"].map((to) => `SET TIME ZONE ${to}`),
        ...['ROLE app', 'ROLE TO app', "NAMES 'utf8'", "SCHEMA 'app'"].map((rest) => `SET ${rest}`),
        'SET XML OPTION DOCUMENT',
        'SET LOCAL SESSION AUTHORIZATION DEFAULT',
        'SET SESSION AUTHORIZATION app',
        'SET CONSTRAINTS ALL DEFERRED',
        'SET CONSTRAINTS a , public . b IMMEDIATE',
        'SET TRANSACTION ISOLATION LEVEL READ COMMITTED , READ ONLY',
        "SET TRANSACTION SNAPSHOT '1-1'",
        'SET SESSION CHARACTERISTICS AS TRANSACTION READ WRITE',
        ...['ALL', 'work_mem', 'a . b', 'ROLE', 'TIME ZONE', 'SESSION AUTHORIZATION'].flatMap(
          (name) => [`RESET ${name}`, `SHOW ${name}`],
        ),
        'SHOW TRANSACTION ISOLATION LEVEL',
      ],
    },
    transactions: {
      before: 'BEGIN;',
      after: '; COMMIT',
      forms: [
        'BEGIN WORK ISOLATION LEVEL REPEATABLE READ , READ WRITE NOT DEFERRABLE',
        'START TRANSACTION ISOLATION LEVEL SERIALIZABLE DEFERRABLE',
        ...['COMMIT WORK AND NO CHAIN', 'END TRANSACTION AND CHAIN', 'ABORT WORK', 'ROLLBACK'],
        ...['SAVEPOINT s', 'RELEASE SAVEPOINT s', 'RELEASE s', 'ROLLBACK WORK TO SAVEPOINT s'],
        ...["PREPARE TRANSACTION 'g'", "COMMIT PREPARED 'g'", "ROLLBACK PREPARED 'g'"],
      ],
    },
    session: {
      forms: [
        ...['LISTEN c', 'UNLISTEN c', 'UNLISTEN *', 'NOTIFY c', "NOTIFY c , 'payload'"],
        ...['DISCARD ALL', 'DISCARD PLANS', 'DISCARD TEMP', 'CHECKPOINT'],
      ],
    },
    'prepared statements': {
      before: `PREPARE p AS SELECT bid FROM ${T} WHERE tid = $1;`,
      forms: [
        `PREPARE q ( int , varchar ( 5 ) ) AS UPDATE ${T} SET bid = bid + 1 WHERE tid = $1`,
        `PREPARE q AS SELECT count ( * ) FROM ${T} t JOIN pgbench_branches USING ( bid )`,
        ...[
          'EXECUTE p ( 1 )',
          "EXECUTE p ( 1 + 2 , 'a' )",
          'DEALLOCATE PREPARE p',
          'DEALLOCATE ALL',
        ],
      ],
    },
    cursors: {
      forms: [
        `DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT * FROM ${T}`,
        `DECLARE c CURSOR WITHOUT HOLD FOR SELECT tid , bid + 1 FROM ${T}`,
        ...['FETCH FORWARD 5 FROM c', 'FETCH NEXT IN c', 'FETCH ALL c', 'CLOSE c', 'CLOSE ALL'],
      ],
    },
    VACUUM: {
      forms: [
        'VACUUM',
        `VACUUM FREEZE VERBOSE ANALYZE ${T} , public . pgbench_branches`,
        `VACUUM ( FREEZE , INDEX_CLEANUP auto , PARALLEL 2 , TRUNCATE 'off' , ANALYZE on ) ${T}`,
      ],
    },
    COPY: {
      after: ' ROWS 5',
      forms: [
        `COPY ${T} FROM STDIN`,
        `COPY public . ${T} ( tid , bid ) FROM STDIN WITH ( FORMAT csv , HEADER , NULL '' )`,
        `COPY ${T} FROM STDIN ( FREEZE true , FORCE_NULL ( bid ) )`,
      ],
    },
    partitions: {
      forms: [
        "CREATE TABLE IF NOT EXISTS p PARTITION OF public . t FOR VALUES IN ( 'a' , NULL )",
        'CREATE TABLE p PARTITION OF t DEFAULT',
        'ALTER TABLE IF EXISTS ONLY t DETACH PARTITION public . p CONCURRENTLY',
        ...[
          'DEFAULT',
          'FOR VALUES FROM ( - 1 , MINVALUE ) TO ( 2.5 , MAXVALUE )',
          "FOR VALUES IN ( DATE '2025-01-01' , abs ( 2 ) )",
          'FOR VALUES WITH ( MODULUS 4 , REMAINDER 1 )',
        ].map((bound) => `ALTER TABLE t ATTACH PARTITION p ${bound}`),
      ],
    },
    'temporary tables': {
      before: 'CREATE TEMP TABLE b (id int);',
      forms: [
        'CREATE LOCAL TEMPORARY TABLE IF NOT EXISTS c ( id int NOT NULL , n text ) ON COMMIT DROP',
        `CREATE TEMP TABLE c ON COMMIT DELETE ROWS AS SELECT * FROM ${T}`,
        "INSERT INTO b ( id , n ) VALUES ( 1 , 'a' )",
        'SELECT count ( * ) , id FROM b WHERE id = 1',
        'UPDATE b SET id = id + 1 WHERE id > - 2',
        ...['DELETE FROM b', 'TRUNCATE b', 'ANALYZE b', 'CREATE INDEX ON b ( id )'],
        'DROP TABLE IF EXISTS b',
      ],
    },
  };

const isValid = (sql: string) => parseSql(sql).ok;

/** Whether a script loads: by the built-in reader, or once Postgres has parsed what it is sent. */
function loads(script: string): boolean {
  if (parseCheckedScript(script, 1).ok) return true;
  const { parsed, ddl, statements } = readScript(script, 1);
  return parsed.ok && [...ddl, ...statements.values()].every(({ sql }) => isValid(sql));
}

test.each(Object.entries(CORPUS))('%s', (_, { forms, before = '', after = '', every = 1 }) => {
  const script = (sql: string) => `${before}${sql}${after};`;
  expect(forms.filter((sql) => !isValid(sql) || !loads(script(sql)))).toEqual([]);
  const invalid = [...new Set(forms.flatMap(damaged))].filter(
    (sql, at) => at % every === 0 && !isValid(sql),
  );
  expect(invalid.length).toBeGreaterThan(10 * forms.length);
  expect(invalid.filter((sql) => loads(script(sql)))).toEqual([]);
});

test.each([
  "FOR VALUES FROM (-5, MINVALUE) TO (0, 'it''s')",
  'FOR VALUES IN (2.5, NULL, true, false, 12345678901)',
  'FOR VALUES WITH (modulus 4, remainder 0)',
  'DEFAULT',
])("the built-in reader's tree and Postgres's give the same bound: %s", (bound) => {
  const sql = `ALTER TABLE t ATTACH PARTITION p ${bound}`;
  const { commands, ddl } = readScript(sql, 1);
  expect([commands[0].bound, ddl]).toEqual([bound, []]);
  const parsed = readCommand(new Tokens(lexStatement(sql, 0).tokens), postgresTrees({ sql }));
  expect(parsed.bound).toBe(bound);
});
