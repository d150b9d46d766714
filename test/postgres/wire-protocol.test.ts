import { describe, expect, test } from 'vitest';
import { MILLISECOND, type Process, SECOND } from '../../src/kernel/index.ts';
import * as state from '../../src/postgres/protocol/session-state.ts';
import { STATEMENT_BYTES } from '../../src/postgres/protocol/statement.ts';
import {
  TLS_CLIENT_TIME,
  TLS_SERVER_TIME,
  type TlsOptions,
  tlsOptionsOf,
} from '../../src/postgres/protocol/tls.ts';
import { parseScript } from '../../src/sql/script/parse.ts';
import { statementOf } from '../helpers/sql.ts';
import { ONE_WAY, World } from '../helpers/world.ts';

test('replies carry the transaction status', () => {
  const world = new World({ servers: [{ name: 'pg1' }] });
  const client = world.client('app');
  const statuses: unknown[] = [];
  const body = function* (): Process {
    yield* client.connect(['pg1']);
    for (const sql of ['SELECT 1', 'SAVEPOINT a', 'BEGIN', 'RELEASE a', 'SELECT 1', 'ROLLBACK']) {
      client.endpoint!.send(statementOf(sql), STATEMENT_BYTES);
      yield world.sim.hold(100 * MILLISECOND);
      const reply = client.endpoint!.inbox.take()!.message!;
      statuses.push('status' in reply && reply.status);
    }
  };
  world.play(body());
  world.sim.run(SECOND);
  expect(statuses).toEqual(['idle', 'idle', 'in block', 'failed', 'failed', 'idle']);
});

describe('TLS', () => {
  function connectTime(tls: TlsOptions | null, ssl: string): number {
    const world = new World({ servers: [{ name: 'pg1', settings: { ssl: ssl === 'on' } }] });
    let time = 0;
    const body = function* (): Process {
      yield* world.client('app').connect(['pg1'], { tls });
      time = world.sim.now;
    };
    world.play(body());
    world.sim.run(SECOND);
    return time;
  }

  const CPU = TLS_CLIENT_TIME + TLS_SERVER_TIME;
  test.each([
    ['require', 'TLSv1.3', false, 'on', 2, CPU],
    ['require', 'TLSv1.2', false, 'on', 3, CPU],
    ['require', 'TLSv1.3', true, 'on', 1, CPU],
    ['prefer', 'TLSv1.3', false, 'on', 2, CPU],
    ['prefer', 'TLSv1.3', false, 'off', 1, 0],
    ['disable', 'TLSv1.3', false, 'on', 0, 0],
  ] as const)(
    '%s, %s, direct %s, ssl %s adds %i round trips',
    (mode, version, direct, ssl, trips, cpu) => {
      const added = connectTime(tlsOptionsOf(mode, version, direct), ssl) - connectTime(null, ssl);
      expect(Math.abs(added - cpu - trips * 2 * ONE_WAY)).toBeLessThan(ONE_WAY / 2);
    },
  );
});

test.each([
  ['SET search_path = a; SET LOCAL work_mem = 64; RESET ALL;', state.SESSION_SETTING, 'c - e'],
  [
    "SELECT set_config('a.b', 'c', false); SELECT set_config('a.b', 'c', true);",
    state.SESSION_SETTING,
    'c -',
  ],
  [
    'SELECT pg_advisory_lock(1); SELECT pg_advisory_xact_lock(1); SELECT pg_advisory_unlock(1);',
    state.ADVISORY_LOCK,
    'c - ne',
  ],
  ['PREPARE q AS SELECT 1; EXECUTE q; DEALLOCATE q;', state.SQL_PREPARE, 'c n ne'],
  ['LISTEN a; NOTIFY a; DISCARD ALL;', state.LISTEN, 'c - e'],
  [
    'CREATE TEMP TABLE t (a int); INSERT INTO t VALUES (1); DROP TABLE t;',
    state.TEMPORARY_TABLE,
    'c n ne',
  ],
  [
    'BEGIN; CREATE TEMP TABLE t (a int) ON COMMIT DROP; SELECT a FROM t; END;',
    state.TEMPORARY_TABLE,
    '- - - -',
  ],
])('the session state of %s', (script, kind, expected) => {
  const parsed = parseScript(script, 1);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const letters = parsed.program.commands.flatMap((command) => {
    if (command.kind !== 'statement') return [];
    const keys = (['creates', 'needs', 'ends'] as const).filter(
      (key) => command.origin[key] & kind,
    );
    return keys.map((key) => key[0]).join('') || '-';
  });
  expect(letters.join(' ')).toBe(expected);
});
