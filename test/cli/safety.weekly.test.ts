/** The built program keeps users' text as text and their files safe. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { DIST, PGHERD } from '../../scripts/shared/program.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pgherd-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const SMALL = `duration: 1s
servers: {pg1: {}}
workload: {clients: {app: {count: 1, rate: 20/s, connect: pg1}}}
`;
const LOSSY = `${SMALL.replace('1s', '20s')}
postgresql: {synchronous_commit: off}
invariants: [noAcknowledgedLoss]
hunt: {faults: [power_off], at_most: 1}
`;

const write = (name, text) => writeFileSync(join(folder, name), text);
const read = (name) => readFileSync(join(folder, name), 'utf8');
const pgherd = (words, cwd = folder) =>
  spawnSync(process.execPath, [PGHERD, ...words], { cwd, encoding: 'utf8' });

describe('output files', () => {
  it('never replace an input, by any of its names', () => {
    const text = `${SMALL}postgresql: {file: pg.conf}\n`;
    write('a.yaml', text);
    write('pg.conf', 'work_mem = 8MB\n');
    symlinkSync('a.yaml', join(folder, 'soft'));
    linkSync(join(folder, 'a.yaml'), join(folder, 'hard'));
    for (const words of [
      ['run', 'a.yaml', '--html', './a.yaml'],
      ['run', 'a.yaml', '--json', 'soft'],
      ['run', 'a.yaml', '--history', 'pg.conf'],
      ['hunt', 'a.yaml', '--out', 'hard'],
    ]) {
      const { status, stderr } = pgherd(words);
      expect([status, stderr]).toEqual([2, expect.stringContaining('is also an input')]);
    }
    expect([read('a.yaml'), read('pg.conf')]).toEqual([text, 'work_mem = 8MB\n']);
  });

  it('never replace one another', () => {
    write('a.yaml', SMALL);
    const { status, stderr } = pgherd(['run', 'a.yaml', '--json', 'out', '--html', './out']);
    expect([status, stderr]).toEqual([2, expect.stringContaining('two outputs')]);
  });

  it('are written through a symbolic link', () => {
    write('a.yaml', SMALL);
    symlinkSync('real.json', join(folder, 'link.json'));
    expect(pgherd(['run', 'a.yaml', '--json', 'link.json']).status).toBe(0);
    expect(lstatSync(join(folder, 'link.json')).isSymbolicLink()).toBe(true);
    expect(JSON.parse(read('real.json')).runs).toHaveLength(1);
  });

  it('are written, with the true exit status, when standard output is closed', async () => {
    write('a.yaml', `${SMALL}expect: [throughput.tps < 0]\n`);
    const words = [PGHERD, 'run', 'a.yaml', '--json', '-', '--html', 'out.html'];
    const child = spawn(process.execPath, words, { cwd: folder });
    child.stdout.destroy();
    expect(await new Promise((resolve) => child.on('close', resolve))).toBe(1);
    expect(existsSync(join(folder, 'out.html'))).toBe(true);
  });
});

describe('hunt', () => {
  it('writes inside its folder, and keeps a file that has the same name', () => {
    write('a.yaml', `name: ../up\n${LOSSY}`);
    mkdirSync(join(folder, 'here'));
    write('here/up-noAcknowledgedLoss.yaml', 'an earlier finding');
    const hunt = () => pgherd(['hunt', '../a.yaml', '--runs', '30'], join(folder, 'here'));
    expect(hunt().stdout).toContain('pgherd run up-noAcknowledgedLoss-2.yaml');
    expect(hunt().status).toBe(1);
    expect(readdirSync(folder)).toEqual(['a.yaml', 'here']);
    expect(readdirSync(join(folder, 'here'))).toHaveLength(2);
    expect(read('here/up-noAcknowledgedLoss.yaml')).toBe('an earlier finding');
  });

  it.runIf(existsSync('/dev/full'))('prints a finding that it cannot write', () => {
    write('a.yaml', LOSSY);
    const { status, stdout } = pgherd(['hunt', 'a.yaml', '--runs', '30', '--out', '/dev/full']);
    expect(status).toBe(1);
    write('printed.yaml', stdout);
    expect(pgherd(['run', 'printed.yaml']).status).toBe(1);
  });
});

describe('the terminal', () => {
  it('gets control characters in escaped form, from results and from errors', () => {
    write('a.yaml', `${SMALL}title: "red \\e[31m bell \\a back \\r csi \\x9b"\n`);
    write('b.yaml', `${SMALL}"\\e]0;title\\a": 1\n`);
    const { stdout } = pgherd(['run', 'a.yaml']);
    const { stderr } = pgherd(['check', 'b.yaml']);
    expect(stdout).toContain('red \\u001b[31m bell \\u0007 back \\u000d csi \\u009b');
    expect(stderr).toContain('\\u001b]0;title');
    expect((stdout + stderr).replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
  });

  it('gets commands that a shell reads back as the same arguments', () => {
    const name = "it's $(my) \x1b file.yaml";
    const command = /`pgherd (.*)`/.exec(pgherd(['new', name]).stdout)[1];
    const words = execFileSync('bash', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' });
    expect(words).toBe(`run\n${name}\n`);
  });
});

describe('limits', () => {
  it.each([
    [['--seeds', '1000000000'], 'The limit is 1000000'],
    [['--set', 'alerts.a={when: servers.pg1.connections > 1, every: 1ns}'], 'a billion times'],
  ])('%j is refused', (words, why) => {
    write('a.yaml', SMALL.replace('1s', '5s'));
    const { status, stderr } = pgherd(['run', 'a.yaml', ...words]);
    expect([status, stderr]).toEqual([2, expect.stringContaining(why)]);
  });
});

describe('Ctrl-C', () => {
  /** Kills a child that misses the signal, which would otherwise keep a core busy. */
  const LIMIT = { timeout: 60_000, killSignal: 'SIGKILL' };
  const signal = "process.kill(process.pid, 'SIGINT')";

  it.each([
    ['while it runs', '', signal],
    ['just before, with the handler still to run', signal, ''],
    ['earlier, with the handler done', `${signal}; await setTimeout(50)`, ''],
  ])('ends an endless computation when it arrives %s', (_, before, during) => {
    const module = new URL('platform/interrupt.js', DIST);
    const program = `
      import { setTimeout } from 'node:timers/promises';
      import { interruptedBySignal, interruptibly } from '${module}';
      interruptedBySignal();
      ${before};
      await interruptibly(() => { ${during}; for (;;); });`;
    const { status } = spawnSync(process.execPath, ['--input-type=module', '-e', program], LIMIT);
    expect(status).toBe(130);
  });

  it.each([
    ['while it is read', '', signal],
    ['just before, as while modules load', signal, ''],
  ])('ends the wait for an input when it arrives %s', (_, before, during) => {
    const program = `
      import { interruptedBySignal, whileReading } from '${new URL('platform/interrupt.js', DIST)}';
      interruptedBySignal();
      ${before};
      await whileReading(() => { ${during}; for (;;); });`;
    const ended = spawnSync(process.execPath, ['--input-type=module', '-e', program], LIMIT);
    expect(ended.status ?? ended.signal).toBe(during ? 'SIGINT' : 130);
  });

  it('ends `at`, which simulates in the main thread', async () => {
    write('a.yaml', SMALL.replace('1s', '90d'));
    const child = spawn(process.execPath, [PGHERD, 'at', 'a.yaml', '90d', 'pg_locks'], {
      cwd: folder,
      ...LIMIT,
    });
    setTimeout(() => child.kill('SIGINT'), 3000);
    const ended = await new Promise((resolve) => child.on('close', (...how) => resolve(how)));
    // On a busy machine the signal can arrive before the handler is installed.
    expect([
      [130, null],
      [null, 'SIGINT'],
    ]).toContainEqual(ended);
  });
});
