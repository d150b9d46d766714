import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { passwordMask } from '../../src/cli/argument-passwords.ts';
import { programFor, runProgram } from '../../src/cli/program.ts';
import { freePort } from '../helpers/real-postgres.ts';
import { stubIo } from './stub.ts';

const closedPort = await freePort();
const AT = `127.0.0.1:${closedPort}`;
const MISTYPED = [
  `postgres://app:Hush@${AT}/shop`,
  `postgres:/app:Hush@${AT}/shop`,
  `postgres//app:Hush@${AT}/shop`,
  `postgres:app:Hush@${AT}/shop`,
  `app:Hush@${AT}/shop`,
  `app:Hush//Hush@${AT}/shop`,
  `postgres://app:Hush@Hush/Hush@${AT}/shop`,
  `postgres://app:Hush${AT}/shop`,
  `postgress://app:Hush'Hush "Hush=Hush,Hush.Hush@${AT}/shop`,
  `jdbc:postgresql://${AT}/shop?user=app&password=Hush&Hush`,
  `postgres://${AT}/shop&password=Hush`,
  `postgres://${AT}?password=Hush@Hush`,
  `postgres://${AT}/shop?password=Hush&Hush=Hush`,
  'host=127.0.0.1 password=Hush Hush',
  'host=127.0.0.1 user= password=Hush',
  'Host=127.0.0.1;Pwd=Hush',
];

beforeAll(() => {
  for (const name of Object.keys(process.env)) {
    if (name.startsWith('PG')) vi.stubEnv(name, undefined);
  }
  vi.stubEnv('HOME', import.meta.dirname).stubEnv('PGHOST', '127.0.0.1');
  vi.stubEnv('PGPORT', `${closedPort}`);
});

afterAll(() => vi.unstubAllEnvs());

/** These would take the argument as the name of a file to create, or wait for a signal. */
const NOT_RUN = ['new', 'worker'];
const COMMANDS = programFor(stubIo(), () => {})
  .commands.map((command) => command.name())
  .filter((name) => !NOT_RUN.includes(name));

test.each([
  'URL',
  ...COMMANDS.map((name) => `${name} URL`),
  'at URL 1s',
  'at alpha URL',
  'compare alpha URL',
  'calibrate URL --dry-run',
  'new --from URL',
  'worker --queue URL',
  'worker --queue=URL',
  'worker URL --queue URL',
  'run alpha URL',
  'run alpha --queu=URL',
  'run alpha -qURL',
  'run alpha --seeds URL',
  'run alpha --variant URL',
])('pgherd %s shows no password', async (line) => {
  for (const url of MISTYPED) {
    const io = stubIo();
    await runProgram(
      line.split(' ').map((word) => word.replace('URL', url)),
      io,
    );
    expect(io.stderr.text + io.stdout.text).not.toBe('');
    expect.soft(io.stderr.text + io.stdout.text, url).not.toMatch(/hush/i);
  }
});

test('a password that is a common word is masked only in its place', () => {
  const url = 'postgres://postgres:postgres@db:5432/postgres';
  expect(passwordMask([url])(`${url}: postgres`)).toBe(
    'postgres://postgres:********@db:5432/postgres: postgres',
  );
});

test.each(['postgres://app@db:5432/shop', 'postgres://db:5432,[::1]:5433/shop', 'C:\\a.yaml'])(
  '%s has no password to mask',
  (word) => expect(passwordMask([word])(word)).toBe(word),
);
