/** The lessons' openings meet their checks, and their pictures agree with a real server. */
import pg from 'pg';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { CLOSE_UPS } from '../../src/player/close-ups/catalog.ts';
import type { ServerPicture } from '../../src/player/sessions/picture-model.ts';
import { COURSE } from '../helpers/course.ts';
import { runPictured } from './pictured.ts';
import { bundled, questionOf } from './play.ts';

const runOpening = (name: string) => runPictured(bundled(name).text);

const QUESTIONS = COURSE.map(questionOf);

test('each close-up opens one lesson of the course', () => {
  const named = QUESTIONS.flatMap((question) => question.close_up ?? []);
  expect(named.sort()).toEqual(CLOSE_UPS.map(({ name }) => name).sort());
});

test.each(QUESTIONS.flatMap(({ opening }) => opening ?? []))('%s meets its checks', (name) => {
  expect(runOpening(name)).not.toEqual([]);
});

test('the conflict shows replay waiting, and feedback keeps the version instead', () => {
  const [off, on] = runOpening('one-conflict').map(({ pictures }) => pictures);
  const listStatuses = (pictures: typeof on) =>
    pictures!.slice(3).map(({ servers }) => servers[0]!.tables[0]!.versions[0]!.status);
  expect(off![5]!.servers[1]!.wal!.blockers).toEqual(['report']);
  expect(listStatuses(off).slice(0, 2)).toEqual(['removable', 'removed']);
  expect([...new Set(listStatuses(on))]).toEqual(['kept', 'removable', 'removed']);
});

describe('on a real server', () => {
  let primary: RealPostgres;
  let standby: RealPostgres;
  const clients = new Map<string, pg.Client>();
  const fatalErrors = new Map<string, Error>();
  const until = (read: () => Promise<unknown>) => expect.poll(read, { timeout: 60_000 });

  /** Runs a statement in a named session, and returns its rows as text. */
  async function ask(server: string, text: string, session = server) {
    if (fatalErrors.has(session)) {
      const error = fatalErrors.get(session);
      fatalErrors.delete(session);
      clients.delete(session);
      throw error;
    }
    if (!clients.has(session)) {
      const client = new pg.Client((server === 'pg2' ? standby : primary).url('postgres'));
      client.once('error', (error) => fatalErrors.set(session, error)).on('error', () => {});
      clients.set(session, client);
      await client.connect();
    }
    const types = { getTypeParser: () => String };
    return (await clients.get(session)!.query({ text, rowMode: 'array', types })).rows;
  }

  /** Compares a picture with pageinspect and with its readers. Real xids are `offset` higher. */
  async function expectServer({ name, tables, feedback }: ServerPicture, offset: number) {
    const { versions, omitted } = tables[0]!;
    const stored = versions.filter(({ status }) => status !== 'removed');
    const items = `SELECT format('(%s,%s) %s %s', block, lp, t_xmin, t_xmax)
      FROM generate_series(0, pg_relation_size('accounts') / 8192 - 1) block,
        heap_page_items(get_raw_page('accounts', block::int)) WHERE lp_flags = 1`;
    const shown = stored.map(({ ctid, xmin, xmax }) => [
      `${ctid} ${xmin + offset} ${xmax && xmax + offset}`,
    ]);
    await until(() => ask(name, items)).toHaveLength(stored.length + omitted);
    await until(() => ask(name, items)).toEqual(expect.arrayContaining(shown));
    const held = 'SELECT backend_xmin FROM pg_stat_replication';
    const isHeld = feedback !== null && stored.length > 1;
    if (isHeld) await until(() => ask(name, held)).toContainEqual([String(feedback + offset)]);
    for (const { values, seenBy } of stored) {
      const read = `SELECT * FROM accounts WHERE id = ${values[0]}`;
      for (const session of seenBy) await until(() => ask(name, read, session)).toEqual([values]);
    }
  }

  beforeAll(async () => {
    primary = await RealPostgres.start({
      autovacuum: 'off',
      fsync: 'off',
      wal_receiver_status_interval: '1s',
      max_standby_streaming_delay: '5s',
    });
    primary.sql('postgres', 'CREATE EXTENSION pageinspect');
    standby = await primary.startStandby('pg2');
  });

  afterEach(async () => {
    await Promise.all([...clients.values()].map((client) => client.end()));
    clients.clear();
    fatalErrors.clear();
  });

  afterAll(() => {
    standby?.stop();
    primary?.stop();
  });

  // Feedback and the promotion come last, because they last beyond their test.
  test.each([
    ['row-versions', 0],
    ['row-versions', 1],
    ['one-retry', 0],
    ['one-stale-read', 0],
    ['one-conflict', 0],
    ['one-conflict', 1],
    ['two-primaries', 0],
  ])('%s, run %i', async (name, index) => {
    const { steps, transcript, pictures } = runOpening(name)[index]!;
    if (name === 'one-conflict' && index === 1)
      standby.sql(
        'postgres',
        'ALTER SYSTEM SET hot_standby_feedback = on; SELECT pg_reload_conf()',
      );
    await ask('pg1', 'DROP TABLE IF EXISTS accounts');
    await until(() => ask('pg2', "SELECT to_regclass('accounts')")).toEqual([[null]]);
    let offset: number | undefined;
    for (const [step, { kind }] of steps.entries()) {
      if (kind === 'fault') await ask('pg2', 'SELECT pg_promote()');
      for (const entry of transcript.filter((each) => each.step === step)) {
        const { server, session, sql, result, error } = entry;
        if (error?.severity === 'FATAL')
          await until(async () => fatalErrors.has(session)).toBe(true);
        const reply = ask(server, sql, session);
        if (error) await expect(reply).rejects.toMatchObject({ message: error.message });
        else expect(await reply, sql).toEqual(result?.rows ?? []);
      }
      const { servers } = pictures[step + 1]!;
      offset ??=
        Number(await ask('pg1', 'SELECT xmin FROM accounts LIMIT 1')) -
        servers[0]!.tables[0]!.versions[0]!.xmin;
      // A step that precedes a wait may have feedback still on its way.
      const isSettled = steps[step + 1]?.kind !== 'wait';
      for (const server of servers)
        await expectServer(isSettled ? server : { ...server, feedback: null }, offset);
    }
  });
});
