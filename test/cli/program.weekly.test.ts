import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { freePort } from '../../scripts/shared/real-postgres.ts';
import { passwordMask } from '../../src/cli/argument-passwords.ts';
import { programFor, runProgram } from '../../src/cli/program.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { Recorder, type StubIo, stubIo } from './stub.ts';

const folder = temporaryFolder();

/** Writes a stub scenario and returns its path. */
function scenario(text: string, name = 'it.yaml'): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

async function pgherd(words: string[], fields: Partial<StubIo> = {}) {
  const io = stubIo(fields);
  const status = await runProgram(words, io);
  return { status, out: io.stdout.text, err: io.stderr.text };
}

describe('compare', () => {
  it('shows scenarios side by side, with their differences from the first', async () => {
    const small = scenario('{name: small, runs: {base: {tps: 100}}}', 'small.yaml');
    const large = scenario('{name: large, runs: {base: {tps: 150}, other: {}}}', 'large.yaml');
    const { status, out, err } = await pgherd(['compare', small, large, '--seeds', '3']);
    expect([status, err]).toEqual([0, '']);
    expect(out).toContain('small and large\n2 scenarios, seeds 7 to 9');
    expect(out).toMatch(/throughput +108\/s ± \S+ +158\/s ± \S+ \*\n/);
    const verbose = await pgherd(['compare', small, large, '--seeds', '3', '--verbose']);
    expect(verbose.out).toMatch(/differences from `small`[\s\S]*throughput +\+50/);
  });

  it('rejects indistinguishable scenarios and warns about different durations', async () => {
    const one = scenario('{name: one, duration: 20, runs: {base: {}}}', 'one.yaml');
    const other = scenario('{name: one, runs: {base: {}}}', 'other.yaml');
    const twice = await pgherd(['compare', one, other]);
    expect([twice.status, twice.err]).toEqual([
      2,
      'pgherd: two scenarios are named one; give each a different `name`\n',
    ]);
    const { err } = await pgherd(['compare', one, 'alpha']);
    expect(err).toMatch(/^warning: the scenarios have different durations.*one 20 s, alpha 10 s/);
  });
});

describe('at', () => {
  it.each([
    [['alpha', '3s', 'pg_lock'], 'pgherd: pg_lock: unknown view; did you mean pg_locks?'],
    [['alpha', 'soon', 'pg_locks'], 'pgherd: soon: '],
    [['alpha', '11s', 'pg_locks'], 'pgherd: 11s: the run ends at 10 s; choose an earlier time'],
    [['alpha', '1s', 'pg_locks', '--variant', 'fats'], 'did you mean fast?'],
  ])('%j is refused', async (words, why) => {
    const { status, err } = await pgherd(['at', ...words]);
    expect(status).toBe(2);
    expect(err).toContain(why);
  });

  it('uses the duration of the variant, not of its base', async () => {
    const file = scenario('{duration: 10, runs: {base: {}, long: {duration: 30}}}');
    const { err } = await pgherd(['at', file, '31s', 'pg_locks', '--variant', 'long']);
    expect(err).toContain('the run ends at 30 s');
  });
});

describe('exit status', () => {
  const runs = {
    held: '{}',
    failed: '{verdict: failed}',
    inconclusive: '{verdict: inconclusive}',
    broken: '{broken: "1 = 2"}',
  };
  it.each([
    [['held'], 0],
    [['held', 'failed'], 1],
    [['held', 'inconclusive'], 3],
    [['inconclusive', 'failed', 'held'], 1],
    [['failed', 'broken', 'inconclusive'], 70],
  ] as const)('of runs that are %j is %d', async (kinds, status) => {
    const text = kinds.map((kind) => `  ${kind}: ${runs[kind]}`).join('\n');
    expect((await pgherd(['run', scenario(`runs:\n${text}\n`)])).status).toBe(status);
  });

  it('is 130 after an interrupt, and nothing is reported', async () => {
    const interrupted = AbortSignal.abort();
    const json = join(folder, 'never.json');
    const { status, out } = await pgherd(['run', 'alpha', '--json', json], { interrupted });
    expect([status, out]).toEqual([130, '']);
    expect(readdirSync(folder)).not.toContain('never.json');
  });
});

describe('bad input', () => {
  it.each([
    [['run'], "missing required argument 'file'"],
    [['rum', 'alpha'], "unknown command 'rum'\n(Did you mean run?)"],
    [['run', 'alpha', '--sede', '1'], "unknown option '--sede'\n(Did you mean --seed?)"],
    [['run', 'alpha', '--seed', '-1'], "'-1' is invalid. Expected an integer of at least 0."],
    [['run', 'alpha', '--seeds', '0'], 'Expected an integer of at least 1.'],
    [['run', 'alpha', '--jobs', 'many'], 'Expected an integer of at least 1.'],
    [['run', 'alpha', '--variant', 'x', '--base-only'], 'cannot be used with'],
    [['run', 'alpha', '--variant', 'fats'], 'no such variant; did you mean fast?'],
    [
      ['run', 'alpha', '--variant', 'qqqqq'],
      'no such variant; available variants: base, slow, fast',
    ],
    [['run', 'alhpa'], 'no bundled scenario of that name; did you mean alpha?'],
    [['run', './alpha.yaml'], './alpha.yaml: no such file'],
    [['run', 'postgres://u:secret@db/jobs'], 'postgres://u:********@db/jobs: no such file'],
    [['run', 'alpha', '--queu=postgres://u@srv:secret@db/jobs'], '//u@srv:********@db/jobs'],
    [['run', '/'], '/: is a folder, not a scenario'],
    [['run', '/dev/null/x.yaml'], '/dev/null/x.yaml: no such file'],
    [['check', 'x'.repeat(5000)], 'no such file'],
    [['new', '/dev/null/x.yaml'], 'part of the path is not a folder'],
    [['run', 'alpha', '--json', '/nowhere/at/all.json'], 'no such file or folder'],
    [['run', 'alpha', '--junit', 'x', '--trace', './x'], 'is named for two outputs'],
    [['run', 'alpha', '--csv', '-', '--json', '-'], 'cannot share standard output'],
    [['run', 'alpha', '--fast', '--trace', 'x'], '--trace needs the transactions of a full run'],
    [['run', 'alpha', '--seeds', '51', '--prometheus', 'x'], '--prometheus takes at most 50 runs'],
    [['run', 'alpha', '--trace', '/nowhere/x.json'], 'no such file or folder'],
    [['check', 'alpha', 'gamma'], 'gamma: no such file'],
    [['new', '--from', 'gamma'], 'gamma: no such file'],
  ])('%j is refused with status 2 and says why', async (words, message) => {
    const { status, err } = await pgherd(words);
    expect(err).toContain(message);
    expect(err).not.toMatch(/\n\s+at /);
    expect(status).toBe(2);
  });

  it('gives the file, line and column of an error in a scenario', async () => {
    const file = scenario('runs: {base: {}}');
    const { status, err, out } = await pgherd(['run', file, '--set', 'wrong.name=1']);
    expect(err).toBe(`${file}:3:5: wrong.name: is no setting; did you mean right?\n`);
    expect([status, out]).toEqual([2, '']);
  });
});

describe('run', () => {
  it('reports every run of the file in order', async () => {
    const { out, err } = await pgherd(['run', 'alpha']);
    expect(out).toContain('alpha: Three variants that all hold');
    expect(out).toMatch(/base +slow +fast\n +throughput +107\/s +57\/s +207\/s/);
    expect(err).toBe('');
  });

  it('runs only the variants asked for, in the order asked for', async () => {
    const { out } = await pgherd(['run', 'alpha', '--variant', 'fast', '--variant', 'slow']);
    expect(out).toMatch(/fast +slow\n +throughput +207\/s +57\/s/);
    expect((await pgherd(['run', 'alpha', '--base-only'])).out).toContain('variant `base`, seed 7');
  });

  it('writes only JSON to standard output', async () => {
    const { out, err } = await pgherd(['run', 'alpha', '--json', '-', '--set', 'a.b=1']);
    const document = JSON.parse(out);
    expect(document).toMatchObject({ pgherd: '1.2.3', scenario: 'alpha' });
    expect(document.runs.map((run: { variant: string }) => run.variant)).toEqual([
      'base',
      'slow',
      'fast',
    ]);
    expect(document.runs[0].set).toEqual({ 'a.b': '1' });
    expect(document.summary).toBeUndefined();
    expect(err).toBe('');
  });

  it('writes a complete JSON file, identical to standard output', async () => {
    const file = join(folder, 'out.json');
    const { out } = await pgherd(['run', 'alpha', '--json', file, '--quiet']);
    expect(out).toBe('');
    expect(readFileSync(file, 'utf8')).toBe((await pgherd(['run', 'alpha', '--json', '-'])).out);
    expect(readdirSync(folder).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  });

  it('writes an HTML page as well as the table', async () => {
    const file = join(folder, 'report.html');
    const { out } = await pgherd(['run', 'alpha', '--html', file]);
    expect(out).toContain('alpha');
    expect(readFileSync(file, 'utf8')).toMatch(/^<!doctype html>[\s\S]*<\/html>\n$/);
  });

  it('writes the history of each run to a separate file', async () => {
    const file = join(folder, 'history.json');
    await pgherd(['run', 'alpha', '--variant', 'slow', '--history', file, '--quiet']);
    expect(readFileSync(file, 'utf8')).toBe('slow 7 as json');
    await pgherd(['run', 'alpha', '--seeds', '2', '--history', join(folder, 'h.edn'), '--quiet']);
    expect(readFileSync(join(folder, 'h-fast-8.edn'), 'utf8')).toBe('fast 8 as edn');
  });

  it('writes to a device and does not replace it', async () => {
    expect((await pgherd(['run', 'alpha', '--json', '/dev/null', '--quiet'])).status).toBe(0);
    expect(statSync('/dev/null').isFile()).toBe(false);
  });

  it('gives each variant its own seed; multiple seeds are shared by all variants', async () => {
    const file = scenario('runs:\n  base: {}\n  unlucky: {seed: 3}\n');
    const seedsOf = async (...words: string[]) => {
      const { out } = await pgherd(['run', file, '--json', '-', ...words]);
      return JSON.parse(out).runs.map((run: { seed: number }) => run.seed);
    };
    expect(await seedsOf()).toEqual([7, 3]);
    expect(await seedsOf('--seed', '5')).toEqual([5, 5]);
    expect(await seedsOf('--seeds', '2')).toEqual([7, 8, 7, 8]);
    const { out } = await pgherd(['run', file]);
    expect(out).toContain('2 variants, seeds 7 and 3, ');
  });

  it('runs, judges and summarizes multiple seeds', async () => {
    const words = ['run', 'alpha', '--seed', '10', '--seeds', '3', '--json', '-'];
    const document = JSON.parse((await pgherd(words)).out);
    expect(document.runs.map((run: { digest: string }) => run.digest)).toEqual(
      ['base', 'slow', 'fast'].flatMap((variant) => [10, 11, 12].map((n) => `${variant}/${n}`)),
    );
    expect(document.summary[1].metrics['throughput.tps']).toMatchObject({ mean: 61, n: 3 });
    expect(document.summary[1].difference['throughput.tps'].mean).toBe(-50);
    const { out } = await pgherd(words.slice(0, -2));
    expect(out).toMatch(/throughput +111\/s ± 2\.48\/s/);
  });

  it('shows warnings on standard error', async () => {
    const file = scenario('warning: not used yet\nruns: {base: {}}');
    const { err, status } = await pgherd(['run', file]);
    expect([err, status]).toEqual([`warning: ${file}:3:5: huge_pages: not used yet\n`, 0]);
    expect((await pgherd(['run', file, '--quiet'])).err).toBe('');
  });

  it('explains an internal error and how to reproduce it', async () => {
    const file = scenario('runs: {base: {}, "a b": {throws: heap is empty}, c: {throws: no}}');
    const { status, out, err } = await pgherd(['run', file, '--set', 'x=1', '--seeds', '2']);
    expect(status).toBe(70);
    expect(out).toMatch(/base +passed its checks with 2 of 2 seeds/);
    expect(out).toContain('`a b` has no results, because of an internal error');
    expect(err).toContain('pgherd 1.2.3: internal error');
    expect(err).toContain('RangeError: heap is empty');
    expect(err).toContain('variant a b, seed 7, simulated second 5');
    expect(err).toContain(`pgherd run ${file} --variant 'a b' --seed 7 --set x=1\n`);
    expect(err.match(/RangeError: no\n {2}variant c/g)).toHaveLength(1);
    const alone = await pgherd(['run', file, '--variant', 'c']);
    expect([alone.status, alone.out]).toEqual([70, '']);
  });

  it('completes the other runs when a variant needs an unsupported feature', async () => {
    const file = scenario('runs: {base: {}, neon: {refused: storage.neon}, last: {}}');
    const { status, out, err } = await pgherd(['run', file, '--seeds', '2']);
    expect(err).toBe('it.yaml:2:9: storage.neon: is not implemented\n');
    expect(out).toMatch(/base +passed its checks with 2 of 2 seeds\n. last/);
    expect(status).toBe(2);
    const alone = await pgherd(['run', file, '--variant', 'neon']);
    expect([alone.status, alone.out]).toEqual([2, '']);
  });

  it('reports a failed consistency check and how to reproduce it', async () => {
    const file = scenario('runs: {base: {broken: acknowledged 7 = durable 5 + lost 1}}');
    const { out, err } = await pgherd(['run', file]);
    expect(out).toContain('internal consistency check failed: acknowledged 7');
    expect(err).toContain('consistency check failed: acknowledged 7 = durable 5 + lost 1');
    expect(err).toContain(`pgherd run ${file} --variant base --seed 7\n`);
  });
});

describe('the terminal', () => {
  it('gets progress on standard error, cleared before the results', async () => {
    const { err } = await pgherd(['run', 'alpha'], { stderr: new Recorder(true) });
    expect(err).toContain('0 of 3 runs, 16%');
    expect(err.endsWith('\r\x1b[2K')).toBe(true);
    const quiet = await pgherd(['run', 'alpha', '--quiet'], { stderr: new Recorder(true) });
    expect(quiet.err).toBe('');
  });

  it('gets colours unless NO_COLOR is set; a pipe gets none', async () => {
    const sequence = '\x1b[';
    const terminal = () => ({ stdout: new Recorder(true) });
    expect((await pgherd(['run', 'alpha'], terminal())).out).toContain(sequence);
    const env = { NO_COLOR: '1' };
    expect((await pgherd(['run', 'alpha'], { ...terminal(), env })).out).not.toContain(sequence);
    expect((await pgherd(['run', 'alpha'])).out).not.toContain(sequence);
  });
});

describe('the small commands', () => {
  it('check lists the runs of every file', async () => {
    const { out, status } = await pgherd(['check', 'alpha', 'beta']);
    expect(out).toMatch(
      /alpha\.yaml: valid, with 3 runs: `base`, `slow`, `fast`\n.*beta.*valid, with 1 run: `base`/,
    );
    expect(status).toBe(0);
  });

  it('check reports once why runs would be rejected', async () => {
    const file = scenario('runs: {base: {refused: storage.neon}, b: {refused: storage.neon}}');
    const { status, out, err } = await pgherd(['check', file]);
    expect([status, out, err]).toEqual([2, '', 'it.yaml:2:9: storage.neon: is not implemented\n']);
  });

  it('an option is not mistaken for a file name', async () => {
    const { status, err } = await pgherd(['run', 'alpha', '--json', '--quiet']);
    expect([status, err]).toEqual([
      2,
      'pgherd: --quiet: is an option; a file name is expected here\n',
    ]);
    expect(existsSync('--quiet')).toBe(false);
  });

  it('list shows the bundled scenarios with their titles', async () => {
    expect((await pgherd(['list', '--all'])).out).toBe(
      'alpha  Three variants that all hold\n\n# Deep\nbeta   One that fails\n',
    );
  });

  it('schema prints JSON', async () => {
    expect(JSON.parse((await pgherd(['schema'])).out)).toMatchObject({ type: 'object' });
  });

  it('new writes a runnable scenario and does not overwrite a file unless asked', async () => {
    const file = join(folder, 'mine.yaml');
    expect((await pgherd(['new', file])).out).toBe(
      `wrote ${file}; run it with \`pgherd run ${file}\`\n`,
    );
    expect((await pgherd(['run', file])).status).toBe(0);
    const again = await pgherd(['new', file]);
    expect([again.status, again.err]).toEqual([
      2,
      `pgherd: ${file}: already exists; use --force to overwrite it\n`,
    ]);
    expect((await pgherd(['new', file, '--force', '--from', 'beta'])).status).toBe(0);
    expect((await pgherd(['run', file])).status).toBe(1);
    expect((await pgherd(['new'])).out).toContain('name: my-cluster');
  });

  it('help and version exit successfully', async () => {
    const help = await pgherd(['--help']);
    expect(help.status).toBe(0);
    expect(help.out).toContain('Examples:');
    expect(help.out).toContain('claims');
    expect((await pgherd(['run', '--help'])).out).toContain('--seeds 20');
    expect(await pgherd(['--version'])).toEqual({ status: 0, out: '1.2.3\n', err: '' });
    expect((await pgherd([])).err).toContain('Usage: pgherd');
    for (const name of ['run', 'check', 'schema', 'list', 'new']) {
      const { out } = await pgherd(['help', name]);
      expect(out.split('\n').every((line) => line.length <= 100)).toBe(true);
    }
  });
});

const closedPort = await freePort();

describe('a password in an argument', () => {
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

  it.each([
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
    const isThorough = /^(?:run|import|worker --queue) URL|--queu=/.test(line);
    for (const url of isThorough ? MISTYPED : [MISTYPED[1], MISTYPED.at(-2)]) {
      const io = stubIo();
      await runProgram(
        line.split(' ').map((word) => word.replace('URL', url)),
        io,
      );
      expect(io.stderr.text + io.stdout.text).not.toBe('');
      expect.soft(io.stderr.text + io.stdout.text, url).not.toMatch(/hush/i);
    }
  });

  it('a password that is a common word is masked only in its place', () => {
    const url = 'postgres://postgres:postgres@db:5432/postgres';
    expect(passwordMask([url])(`${url}: postgres`)).toBe(
      'postgres://postgres:********@db:5432/postgres: postgres',
    );
  });

  it.each(['postgres://app@db:5432/shop', 'postgres://db:5432,[::1]:5433/shop', 'C:\\a.yaml'])(
    '%s has no password to mask',
    (word) => expect(passwordMask([word])(word)).toBe(word),
  );
});
