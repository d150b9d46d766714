/** The files of a test and of a drill, which CI uploads, lack the text of the user's commands. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandLineOf } from '../../src/cli/serve/invocation.ts';
import { publishDrill, publishTest } from '../../src/cli/serve/publish.ts';
import { concludeDrill, rowOf } from '../../src/serve/drill/rows.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

/** Everything that must not be written contains "zq". */
const COMMANDS = {
  request: 'curl -H "X-zq: 1" localhost:8000/?key=zq-live-4711 -d $PGHERD_TOKEN',
  setup: 'migrate --as zqadmin',
};
/** The shell, curl, the server and the application all repeat their input. */
const REJECTED = 'curl: (3) rejected localhost:8000/?key=zq-live-47';
const RESULT = {
  ...{ scenario: 'single', verdict: 'failed', seconds: 9, postgres: 17 },
  cluster: { downtime: 1, isDown: false, primary: 'pg1', firstPrimary: 'pg1', outages: [] },
  application: {
    ...{ requests: 1, operation: 'write', downtime: 2, isDown: true, stranded: [], exit: null },
    errors: [{ code: '28000', message: 'role zqadmin does not exist', count: 1 }],
  },
  requests: {
    ...{ failed: 1, failedAfterRecovery: 1 },
    log: [{ token: 't1', at: 1, seconds: 1, outcome: 'failed', message: REJECTED }],
  },
  commits: { acknowledged: 1, lost: 0, unacknowledged: 0 },
  checks: [{ text: 'it works', holds: false, reason: `the last one ended with "${REJECTED}"` }],
  ...{ serving: [], causes: [], delays: [], notes: [], events: [] },
};
const TESTED = { result: RESULT, output: ['GET /?key%3Dzq-live-4711 500'] };

function drillOf(invocation, findings) {
  const command = commandLineOf({ ...invocation, failure: ['crash'] });
  const rows = findings ? [rowOf({ id: 'crash', title: 'a crash' }, command, TESTED)] : [];
  return concludeDrill(TESTED, findings, rows);
}

test.each([
  ['test', (given, io) => publishTest(RESULT, given, io)],
  ['drill', (given, io) => publishDrill(drillOf(given, {}), given, io)],
  ['start', (given, io) => publishDrill(drillOf(given, null), given, io)],
])('the files of a failed %s lack the commands, and the terminal does not', (name, publish) => {
  const paths = ['json', 'junit', 'html'].map((key) => [key, join(folder, `${name}.${key}`)]);
  const given = { name: 'single', command: [], ...COMMANDS, ...Object.fromEntries(paths) };
  let out = '';
  const stdout = { write: (text) => (out += text) };
  publish(given, { stdout, stderr: stdout, env: {}, version: '0' });
  for (const [, path] of paths) {
    const text = readFileSync(path, 'utf8').replace(/base64,[\w+/=]+/g, '');
    expect(text).toContain('rejected localhost:8000');
    expect(text.match(/.{0,40}zq.{0,20}/g)).toBeNull();
  }
  expect(out).toContain('zq-live-47');
});
