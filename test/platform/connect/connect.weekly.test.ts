import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { CalibrationError, Session } from '../../../src/calibrate/session.ts';
import { Connection } from '../../../src/import/live/connection.ts';
import { ImportError } from '../../../src/import/reader.ts';
import { connect } from '../../../src/platform/connect/connect.ts';
import { Database } from '../../../src/workers/queue/database.ts';
import { QueueError } from '../../../src/workers/queue/errors.ts';
import { FORMS, NEWER_FORMS, STRICTER_FORMS } from './forms.ts';
import { startSite } from './site.ts';

const SESSION = `SELECT concat_ws(' ', session_user, current_database(), inet_server_port(),
  version, client_dn, current_setting('work_mem'),
  substring(current_setting('application_name') FROM '^(?!psql|pgherd).*')) AS session
  FROM pg_stat_ssl WHERE pid = pg_backend_pid()`;

let site: Awaited<ReturnType<typeof startSite>>;
let psqlVersion: number;
const psql = (...words: string[]) =>
  spawnSync(join(site.primary.binaries, 'psql'), words, { encoding: 'utf8', env: process.env });

beforeAll(async () => {
  site = await startSite();
  psqlVersion = Number(/\d+/.exec(psql('--version').stdout)[0]);
});

afterEach(() => vi.unstubAllEnvs());

afterAll(() => {
  site.standby.stop();
  site.primary.stop();
  rmSync(site.folder, { recursive: true });
});

/** Sets the form's variables and returns its string. The defaults lead to a closed port. */
function prepare(form: string): string {
  const names = {
    PRIMARY: `127.0.0.1:${site.primary.port}`,
    STANDBY: `127.0.0.1:${site.standby.port}`,
    CLOSED: `127.0.0.1:${site.closedPort}`,
    PORT: site.primary.port,
    DIR: site.folder,
    ENCODED: encodeURIComponent(site.folder),
  };
  const fill = (text) => text.replace(/\b[A-Z]+\b(?!=)/g, (name) => names[name] ?? name);
  const [text, variables] = form.split('|').reverse();
  for (const name of Object.keys(process.env)) {
    if (name.startsWith('PG')) vi.stubEnv(name, undefined);
  }
  const defaults =
    `HOME=DIR PGSYSCONFDIR=DIR/system PGHOST=127.0.0.1 PGPORT=${site.closedPort} ` +
    'PGUSER=postgres PGDATABASE=postgres';
  for (const setting of `${defaults} ${variables ?? ''}`.trim().split(' ')) {
    const [name, value] = setting.split(/=(.*)/);
    vi.stubEnv(name, fill(value));
  }
  return fill(text);
}

async function queryOnce(connection) {
  return connection.query(SESSION).finally(() => connection.close());
}

const USERS = [
  { Kind: ImportError, ask: (text) => Connection.open(text).then(queryOnce) },
  { Kind: CalibrationError, ask: (text) => Session.open(text).then(queryOnce) },
  {
    Kind: QueueError,
    ask(text) {
      const queue = new Database(text);
      return queue.transaction(() => queue.query(SESSION)).finally(() => queue.close());
    },
  },
];

async function expectRefusal(text: string, message: string) {
  for (const { Kind, ask } of USERS) {
    const error = await ask(text).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(Kind);
    expect(error.message).toContain(message);
    expect(error.message).not.toContain('hush');
  }
}

describe.each([
  [15, FORMS],
  [17, NEWER_FORMS],
])('import, calibrate and the queue connect like psql %i', (version, forms) => {
  test.each(forms.map(([form, message]) => [form, message]))('%s', async (form, message) => {
    const text = prepare(form);
    const oracle = psqlVersion >= version ? psql('-XwAt', '-c', SESSION, text) : null;
    if (oracle !== null) expect(oracle.status, oracle.stderr).toBe(message ? 2 : 0);
    if (message) return expectRefusal(text, message);
    const session = oracle?.stdout.replace(/\n$/, '') ?? expect.any(String);
    for (const { ask } of USERS) expect(await ask(text)).toEqual([{ session }]);
  });
});

test.each(STRICTER_FORMS)('unlike psql, they refuse %s', async (form, message) => {
  const text = prepare(form);
  expect(psql('-XwAt', '-c', SESSION, text).status).toBe(0);
  await expectRefusal(text, message);
});

test('direct TLS works if the server is new enough for psql to use it', async () => {
  const text = prepare('postgres://PRIMARY?sslnegotiation=direct&sslmode=require');
  if (psql('-Xw', '-c', SESSION, text).status !== 0) return expectRefusal(text, 'TLS failed');
  expect(await USERS[0].ask(text)).toEqual([{ session: expect.stringContaining('TLS') }]);
});

describe('a mock server', () => {
  const request = (code: number, body = '') => {
    const head = Buffer.from([82, 0, 0, 0, 8 + body.length, 0, 0, 0, code]);
    return Buffer.concat([head, Buffer.from(body)]);
  };
  const READY = Buffer.from([90, 0, 0, 0, 5, 73]);

  test.each([
    ['asks for a forbidden password', [request(3)], 'require_auth=md5', 'require_auth forbids'],
    ['skips authentication', [READY], 'channel_binding=require', 'channel_binding'],
    ['cuts SCRAM short', [request(10, 'SCRAM-SHA-256\0\0'), request(0), READY], '', 'proving'],
    ['asks for GSSAPI', [request(7)], '', 'GSSAPI'],
    ['never answers', [], 'connect_timeout=1', 'no answer within 1 s'],
  ])('that %s gets no password', async (_, replies, parameter, message) => {
    let received = '';
    const mock = createServer((socket) => {
      socket.on('error', () => {}).once('data', () => socket.write(Buffer.concat(replies)));
      socket.on('data', (bytes) => {
        received += bytes;
      });
    });
    await new Promise((resolve) => mock.listen(0, '127.0.0.1', resolve));
    const text = prepare(`host=127.0.0.1 port=${mock.address().port} sslmode=disable ${parameter}`);
    await expect(connect(`${text} password=hush`, { name: 'test' })).rejects.toThrow(message);
    await new Promise((resolve) => mock.close(resolve));
    expect(received).not.toContain('hush');
  });
});
