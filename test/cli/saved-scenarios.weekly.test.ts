/** Every command that writes a scenario keeps a user's edits, a file's mode and its link. */
import {
  appendFileSync,
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { pgherdInProcess } from '../helpers/in-process.ts';

const SCENARIO = `duration: 5s
hardware: {db: {instance: m7g.large}}
servers: {pg1: {}}
postgresql: {synchronous_commit: off, wal_writer_delay: 10s}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 2, rate: 5/s, run: simple-update}}
invariants: [noAcknowledgedLoss]
hunt: {faults: [power_off], at_most: 1, duration: 40s}
size: {instances: [m7g.large], disks: [gp3]}
`;
const EDIT = '# my own note\n';

let folder = '';
const path = (name) => join(folder, name);
const read = (name) => readFileSync(path(name), 'utf8');

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pgherd-saved-'));
  mkdirSync(path('out'));
  writeFileSync(path('s.yaml'), SCENARIO);
  writeFileSync(path('postgresql.conf'), 'work_mem = 8MB\n');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs a command line in which `./` stands for the temporary folder. */
function pgherd(line) {
  return pgherdInProcess(line.split(' ').map((word) => word.replace(/^\.\//, `${folder}/`)));
}

/** Makes the edited target of the link `file` private, and replaces it with `--force`. */
async function expectForceToKeepLinkAndMode(line, file) {
  chmodSync(path('target.yaml'), 0o600);
  await pgherd(`${line} --force`);
  expect(read('target.yaml')).not.toContain(EDIT);
  expect(lstatSync(path(file)).isSymbolicLink()).toBe(true);
  expect(statSync(path('target.yaml')).mode & 0o777).toBe(0o600);
}

const DRILL = 'drill ./s.yaml --moments 1 --no-remedies --save ./out';

test.each([
  [`${DRILL} --failure host`, 'out/host-pg1.yaml'],
  ['compare ./s.yaml --designs single --no-availability --save ./out', 'out/single.yaml'],
  ['size ./s.yaml --no-ladder --out ./out/sized.yaml', 'out/sized.yaml'],
  ['hunt ./s.yaml --runs 30 --out ./out/found.yaml', 'out/found.yaml'],
])('pgherd %s keeps edits', async (line, file) => {
  symlinkSync(path('target.yaml'), path(file));
  await pgherd(line);
  const saved = read('target.yaml');

  appendFileSync(path(file), EDIT);
  const err = expect.stringMatching(/was edited .*--force/);
  expect(await pgherd(line)).toMatchObject({ status: 2, err, simulated: [] });
  expect(read(file)).toBe(saved + EDIT);
  await expectForceToKeepLinkAndMode(line, file);

  const ofEarlierRelease = saved.replace(/^# Checksum.*\n/m, '') + EDIT;
  writeFileSync(path(file), ofEarlierRelease);
  const refusal = expect.stringMatching(/has no checksum.*--force/);
  expect(await pgherd(line)).toMatchObject({ status: 2, err: refusal, simulated: [] });
  expect(read(file)).toBe(ofEarlierRelease);
});

test('a whole drill is refused for an edited row, but not for one that was moved', async () => {
  await pgherd(`${DRILL} --failure host`);
  const edited = read('out/host-pg1.yaml') + EDIT;
  writeFileSync(path('out/host-pg1.yaml'), edited);
  expect(await pgherd(DRILL)).toMatchObject({ status: 2, simulated: [] });
  writeFileSync(path('out/host-pg1-mine.yaml'), edited);
  rmSync(path('out/host-pg1.yaml'));
  expect((await pgherd(DRILL)).status).toBe(0);
  expect(read('out/host-pg1-mine.yaml')).toBe(edited);
});

test.each(['import ./postgresql.conf -o ./out/a.yaml', 'new ./out/a.yaml'])(
  'pgherd %s replaces a file only with --force',
  async (line) => {
    symlinkSync(path('target.yaml'), path('out/a.yaml'));
    expect((await pgherd(line)).status).toBe(0);
    appendFileSync(path('target.yaml'), EDIT);
    expect((await pgherd(line)).status).toBe(2);
    await expectForceToKeepLinkAndMode(line, 'out/a.yaml');
  },
);
