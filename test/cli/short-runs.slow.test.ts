/** The installed command runs a short scenario in its main thread, with or without its caches. */
import { spawnSync } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { loadScenario, simulate } from '../../src/index.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

const TEXT = `duration: 2s
servers: {pg1: {}}
workload: {clients: {app: {rate: 20/s}}}
variants: {busy: {set: {workload.clients.app.rate: 40/s}}}`;
writeFileSync(join(folder, 'it.yaml'), TEXT);

/** Runs the command after the CommonJS code `prelude`. */
function pgherd(words, prelude, env = { XDG_CACHE_HOME: join(folder, 'cache') }) {
  writeFileSync(join(folder, 'prelude.cjs'), prelude);
  return spawnSync(process.execPath, ['--require', './prelude.cjs', PGHERD, ...words], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
}

const digestsOf = ({ stdout }) => JSON.parse(stdout).runs.map(({ digest }) => digest);
const DIGESTS = loadScenario(TEXT).runs.map((run) => simulate(run).digest);

test("it starts no thread, and gives the library's digests, also from cached code", () => {
  const env = { XDG_CACHE_HOME: join(folder, 'first'), PGHERD_RESULT_CACHE: 'off' };
  const prelude = "process.on('worker', () => process.exit(9));";
  for (const _ of ['compiled', 'cached']) {
    expect(digestsOf(pgherd(['run', 'it.yaml', '--json', '-'], prelude, env))).toEqual(DIGESTS);
    expect(readdirSync(join(folder, 'first/pgherd/code'))).toHaveLength(1);
  }
});

test('Ctrl-C during the second variant prints the first', () => {
  // Each simulation is one call of a script, and only the second follows a stored result.
  const prelude = `const { Script } = require('node:vm');
    const { runInNewContext } = Script.prototype;
    Script.prototype.runInNewContext = function (context, options) {
      const work = () => { process.kill(process.pid, 'SIGINT'); for (;;); };
      const isSecond = require('node:fs').existsSync('cache/pgherd/results');
      return runInNewContext.call(this, isSecond ? { work } : context, options);
    };`;
  const { status, stdout } = pgherd(['run', 'it.yaml'], prelude);
  expect(stdout).toContain('interrupted after 1 of 2 variants');
  expect(status).toBe(130);
});

test('a user without a home folder gets the same result', () => {
  const prelude = `const os = require('node:os');
    os.homedir = os.userInfo = () => { throw new Error('uv_os_homedir returned ENOENT'); };
    require('node:module').syncBuiltinESMExports();`;
  expect(digestsOf(pgherd(['run', 'it.yaml', '--json', '-'], prelude, {}))).toEqual(DIGESTS);
});
