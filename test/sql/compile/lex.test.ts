import { describe, expect, test } from 'vitest';
import { lexStatement } from '../../../src/sql/compile/lex.ts';
import { readScript } from '../../../src/sql/compile/reader.ts';
import { placeInScript } from '../../../src/sql/compile/statements.ts';

describe('the SQL that a script sends to the planner', () => {
  const statementsIn = (text: string) => {
    const { parsed, statements } = readScript(text, 1);
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    return [...statements.values()];
  };

  test('variables are parameters, each once; casts, quotes and operators are not variables', () => {
    const [only] = statementsIn(
      '\\set a 1\n\\set b 2\n' +
        "SELECT :a + :b, :a::text, '12:30' <@ x, data->>'k:v', $$:a$$ FROM t WHERE y @> :b;",
    );
    expect(only!.sql).toBe(
      "SELECT $1 + $2, $1::text, '12:30' <@ x, data->>'k:v', $$:a$$ FROM t WHERE y @> $2",
    );
    expect(only!.parameters).toHaveLength(2);
  });

  test('variables within quotes become parameters', () => {
    const [only] = statementsIn("\\set n 5\nSELECT ':n', 'user:n@a', interval ':n days', '[:n]';");
    expect(only!.sql).toBe(
      "SELECT $1, ('user' || $1 || '@a'), ('' || $1 || ' days')::interval, '[1]'",
    );
  });

  test('statement offsets map to script offsets', () => {
    const script =
      '\\set account random(1, 10)\n  SELECT nme FROM t WHERE i = :account AND wrng = 1;';
    const [only] = statementsIn(script);
    for (const word of ['SELECT', 'nme', 'wrng', '= 1']) {
      expect(placeInScript(only!, only!.sql.indexOf(word)), word).toBe(script.indexOf(word));
    }
    expect(placeInScript(only!, -1)).toBe(script.indexOf('SELECT'));
  });

  test('BEGIN, COMMIT and SET are not planned', () => {
    const all = statementsIn(
      'BEGIN; SET LOCAL lock_timeout = 5; SELECT 1; SAVEPOINT s; UPDATE t SET x = 1; END;',
    );
    expect(all.map(({ sql }) => sql)).toEqual(['SELECT 1', 'UPDATE t SET x = 1']);
  });

  test.each([
    ['LOAD t;', 'LOAD', 'is not a supported statement'],
    ['SELECT * FROM t WHERE i = :k;', ':k', 'is not set'],
    ["SELECT 'open;", "'", 'unterminated'],
  ])('%s', (script, token, why) => {
    const { parsed } = readScript(script, 1);
    expect(parsed.ok).toBe(false);
    if (parsed.ok) return;
    expect(parsed.problems[0]).toMatchObject({ token, offset: script.indexOf(token) });
    expect(parsed.problems[0]!.why).toContain(why);
  });

  test('every character of a statement is in a token, or blank, or a comment', () => {
    const sql = 'SELECT a.b /* c */, "d" || \'e\' -- f\n FROM t WHERE g ~ $1 AND h @@ i #> j;';
    const { tokens, end } = lexStatement(sql, 0);
    const rest = tokens.reduce(
      (left, { offset, text }) =>
        left.slice(0, offset) + ' '.repeat(text.length) + left.slice(offset + text.length),
      sql,
    );
    expect(rest.replace('/* c */', '').replace('-- f', '').trim()).toBe('');
    expect(end).toBe(sql.length);
  });
});
