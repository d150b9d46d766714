/** Gives the printed configuration of remedies to the programs that it is for. */
import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPgbouncer } from '../../../scripts/shared/real-pgbouncer.ts';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { serverAccount } from '../../../src/serve/real/installation.ts';
import { CLUSTERS } from './clusters.ts';
import { follow, wordsOf } from './follow.ts';
import { offeredFor } from './offered.ts';

const PATRONI = CLUSTERS['Patroni behind HAProxy'].files;
const POOLED = {
  ...PATRONI,
  'pgbouncer.ini': '[databases]\nledger = host=lb port=5000\n[pgbouncer]\npool_mode = session\n',
};

let real: RealPostgres;
let folder: string;
beforeAll(async () => {
  real = await RealPostgres.start({ fsync: 'off' });
  folder = dirname(real.file('empty', ''));
});
afterAll(() => real?.stop());

function run(program, words, input = '') {
  const env = { PATH: `${process.env['PATH']}:/usr/sbin` };
  const options = { ...serverAccount(), cwd: folder, env, input, stdio: 'pipe' };
  return execFileSync(program, words, options).toString();
}

async function stepsOf(files, ...names) {
  const offered = await offeredFor(files);
  return names.flatMap((name) => offered.find((each) => each.name === name).steps);
}

async function followed(files, name) {
  const changed = { ...files };
  for (const step of await stepsOf(files, name)) follow(step, changed);
  return changed;
}

test('HAProxy accepts the changed file, and would refuse a wrong word in it', async () => {
  const text = (await followed(PATRONI, 'close-sessions'))['lb.cfg'];
  const check = (each) => () => run('haproxy', ['-c', '-f', real.file('lb.cfg', each)]);
  expect(check(text)).not.toThrow();
  expect(check(text.replace('shutdown-sessions', 'shutdown'))).toThrow();
});

/** Parses each command with patronictl's own options, and loads the result as the agent does. */
const LOAD_IN_PATRONI = `
import json, sys
from patroni import config, ctl
from patroni.watchdog.base import WatchdogConfig
dynamic = {}
for words in json.load(sys.stdin):
    command = ctl.ctl.commands[words[0]]
    pairs = command.make_context(words[0], words[1:], obj={}).params['kvpairs']
    dynamic = ctl.apply_config_changes('', dynamic, pairs)[1]
loaded = config.Config(sys.argv[1])
loaded.set_dynamic_configuration(dynamic)
found = {key: loaded.get(key, dynamic[key]) for key in dynamic}
print(json.dumps(dict(found, watchdog=WatchdogConfig(loaded).mode)))`;

test('Patroni reads the settings that were simulated from the commands and the file', async () => {
  const steps = await stepsOf(PATRONI, 'ttl', 'failsafe', 'synchronous');
  const commands = JSON.stringify(steps.map(({ lines }) => wordsOf(lines[0]).slice(3)));
  const file = real.file('one.yml', (await followed(PATRONI, 'watchdog'))['one.yml']);
  expect(JSON.parse(run('/usr/bin/python3', ['-c', LOAD_IN_PATRONI, file], commands))).toEqual({
    ttl: 20,
    loop_wait: 5,
    retry_timeout: 5,
    failsafe_mode: true,
    synchronous_mode: true,
    watchdog: 'required',
  });
});

test('libpq connects with the timeouts', async () => {
  const [{ lines }] = await stepsOf(PATRONI, 'timeouts');
  const target = `host=127.0.0.1 port=${real.port} user=postgres ${lines[0]}`;
  expect(real.run('psql', ['-XAtc', 'SELECT 1', target])).toBe('1\n');
});

test('PgBouncer starts with the printed settings', async () => {
  const steps = (await offeredFor(POOLED)).flatMap((each) => each.steps);
  const lines = steps.flatMap(({ files, lines }) => (files.includes('pgbouncer.ini') ? lines : []));
  expect(lines).not.toEqual([]);
  const settings = Object.fromEntries(lines.map((line) => line.split(' = ')));
  const pooler = await RealPgbouncer.start(real.port, settings);
  try {
    expect((await (await pooler.connect()).query('SELECT 1 AS one')).rows).toEqual([{ one: 1 }]);
  } finally {
    await pooler.stop();
  }
});

/** Stands for SSH between two hosts, each of which has its own pgbackrest.conf in this folder. */
const SSH = `#!/bin/sh
for word; do host=$command; command=$word; done
program=\${command%% *}
exec sh -c "$program --config=$(dirname "$0")/\${host#*@}.conf \${command#* }"
`;

test('pgBackRest archives every segment and takes a backup after the steps, in order', async () => {
  const steps = await stepsOf(CLUSTERS['a server that archives nothing'].files, 'backups');
  const names = { STANZA: 'main', SERVER: 'server', HOST: 'vault', PGDATA: `${folder}/data` };
  const ssh = real.file('ssh', SSH);
  chmodSync(ssh, 0o755);
  const configure = (host, lines) => {
    const paths = [`lock-path=${folder}/${host}`, `repo1-path=${folder}/repository`];
    const quick = ['log-level-file=off', 'start-fast=y', 'compress-type=none'];
    const socket = [`pg1-port=${real.port}`, `pg1-socket-path=${folder}`, 'pg1-user=postgres'];
    const own = ['[global]', `cmd-ssh=${ssh}`, ...paths, ...quick, '[main]', ...socket];
    real.file(`${host}.conf`, [...lines, ...own].join('\n'));
  };
  const restartWith = (lines) => {
    real.sql('postgres', lines.map((line) => `ALTER SYSTEM SET ${line};`).join('\n'));
    real.run('pg_ctl', ['-D', names.PGDATA, '-l', `${folder}/log`, '-w', 'restart']);
  };
  const on = (host, line) => line.replace('pgbackrest', `$& --config=${folder}/${host}.conf`);
  run('sh', ['-c', 'echo "local all all trust" >>data/pg_hba.conf']);
  restartWith([`unix_socket_directories = '${folder}'`]);
  configure('server', []);
  for (const { syntax, files, lines: printed } of steps) {
    const lines = printed.map((line) => line.replace(/[A-Z]{4,}/g, (name) => names[name]));
    if (syntax === 'shell') run('sh', ['-c', on('vault', lines[0])]);
    else if (files.includes('postgresql.conf')) restartWith(lines.map((l) => on('server', l)));
    else if (syntax === 'conf') configure(files.length > 0 ? 'server' : 'vault', lines);
  }
  const [stanza] = JSON.parse(run('sh', ['-c', on('vault', 'pgbackrest --output=json info')]));
  expect([stanza.status.message, ...stanza.backup.map(({ type }) => type)]).toEqual([
    'ok',
    'full',
    'incr',
  ]);
  expect(real.sql('postgres', 'SELECT failed_count FROM pg_stat_archiver')).toBe('0');
});
