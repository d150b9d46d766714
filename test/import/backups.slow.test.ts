import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { failuresOf } from '../../src/components/failures/catalog.ts';
import { stepsFor } from '../../src/components/formats/catalog.ts';
import { assumptionsOf } from '../../src/run/assumptions.ts';
import { simulate } from '../../src/run/simulate.ts';
import { estimateRestores } from '../../src/studies/failover/restore.ts';
import { load } from '../scenario/support.ts';
import { importTexts } from './harness.ts';

const SECRET = 'hunter2-s3cret';
const DAY = 86_400e9;

async function imported(...files: unknown[]) {
  const texts = files.map((file) => (typeof file === 'string' ? file : JSON.stringify(file)));
  const result = await importTexts(Object.fromEntries(texts.map((text, i) => [`f${i}`, text])));
  const notes = result.notes.map(({ kind, text }) => `${kind}: ${text}`).join('\n');
  expect(result.scenario + notes).not.toContain(SECRET);
  const { scenario, runs } = load(result.scenario);
  const [policy] = scenario.backups.values();
  const [{ settings }] = scenario.servers.values();
  const codes = assumptionsOf(runs[0]).map(({ code }) => code);
  const unread = result.notes.flatMap((note) => note.unread ?? []);
  return { written: parse(result.scenario), notes, policy, settings, codes, unread };
}

async function gapsOf(...files: unknown[]) {
  const { unread } = await imported(...files);
  return unread.map(({ affects, when }) => ({ affects, when }));
}

describe('backups that no source describes', () => {
  test.each(['work_mem = 8MB', "archive_mode = on\narchive_command = '/bin/true'"])(
    'stay unknown with %s',
    async (text) => {
      const { written, policy, codes, notes } = await imported(text);
      expect([written.backup, policy]).toEqual([undefined, undefined]);
      expect(codes).toContain('no-backups');
      expect(notes).toContain('they are unknown');
    },
  );
});

describe('pgbackrest.conf', () => {
  const conf = (global: string, stanza = '') =>
    `# backups\n[global]\nrepo1-cipher-pass=${SECRET}\n${global}\n[shop]\npg1-path=/d\n${stanza}\n`;
  const bucket = (number: number, region: string) =>
    ['type=s3', `s3-endpoint=s3.${region}.amazonaws.com`, `s3-region=${region}`]
      .map((line) => `repo${number}-${line}\n`)
      .join('');
  const COMPOSE = 'services:\n  db: {image: postgres}\n  store: {image: minio/minio}';

  test.each([
    ['a path', [conf('repo1-path=/b')], true],
    ['old names', ['[shop]\ndb-path=/d\n[global]\nrepo-path=/b\n'], true],
    ['a repository host', [conf('repo1-host=vault')], false],
    ["the repository host's own file", [conf('repo1-path=/b', 'pg1-host=db')], false],
    ['a host that is a server', [conf('repo1-host=db1'), 'scope: s\nname: db1\n'], true],
    ['a path and a bucket', [conf(bucket(2, 'eu-west-1'))], false],
    ['a stanza that overrides the type', [conf('repo1-type=gcs', 'repo1-type=posix')], true],
    ['a bucket in a container', [conf('repo1-type=s3\nrepo1-s3-endpoint=store'), COMPOSE], true],
    ['no file but cp', ["archive_mode = on\narchive_command = 'test ! -f /a && cp %p /a'"], true],
  ])('with %s is local or not', async (_, files, isLocal) => {
    const { policy, codes } = await imported(...files);
    expect(policy.isLocal).toBe(isLocal);
    expect(codes).toContain('backup-schedule');
    expect(codes.includes('backup-place')).toBe(isLocal);
  });

  test.each([
    ["archive_mode = on\narchive_command = 'cp %p /a/%f'", true],
    [conf(`repo1-path=/b\n${bucket(2, 'eu-west-1')}`), true],
    [conf('repo1-host=vault'), false],
  ])('only an archive on a server leaves its disk use open (%#)', async (file, isOpen) => {
    expect(await gapsOf(file)).toEqual(isOpen ? [{ affects: ['space'], when: 'wal_bytes' }] : []);
  });

  test.each([
    ['rsync -av %p /home/archive/%f', true],
    ['rsync -a %p /home/archive/', true],
    ['zstd -q %p -o /a/%f.zst', true],
    ['rsync -a %p vault:/a/%f', false],
    ['ssh vault dd of=/a/%f < %p', false],
    ['lz4 %p /tmp/%f && aws s3 mv /tmp/%f s3://b/', false],
    ['wal-g wal-push /data/pg_wal/%f', false],
  ])('the destination of `%s` decides whether it fills the disk', async (command, isLocal) => {
    const gaps = await gapsOf(`archive_mode = on\narchive_command = '${command}'`);
    expect(gaps.some(({ affects }) => affects.includes('space'))).toBe(isLocal);
  });

  const operator = (apiVersion: string, kind: string, spec: object) => ({
    ...{ apiVersion, kind, metadata: { name: 'a' } },
    spec: { instances: 2, ...spec },
  });
  const barman = (compression: string) =>
    operator('postgresql.cnpg.io/v1', 'Cluster', {
      backup: { barmanObjectStore: { destinationPath: 's3://b', wal: { compression } } },
    });
  const stackgres = (compression: string) =>
    operator('stackgres.io/v1', 'SGCluster', { configurations: { backups: [{ compression }] } });

  test.each([
    [conf('compress-type=bz2'), conf('compress-type=zst')],
    [conf('compress-level=9'), conf('compress-level=6')],
    [barman('bzip2'), barman('gzip')],
    [stackgres('lzma'), stackgres('lz4')],
  ])('only a slow compression leaves the backlog open (%#)', async (slow, fast) => {
    const gap = { affects: ['work'], when: 'wal_bytes' };
    expect(await gapsOf(slow)).toContainEqual(gap);
    expect(await gapsOf(fast)).not.toContainEqual(gap);
  });

  test.each([true, false])("Crunchy's restore leaves a gap if enabled: %s", async (enabled) => {
    const cluster = operator('postgres-operator.crunchydata.com/v1beta1', 'PostgresCluster', {
      instances: [{ name: 'i', replicas: 2 }],
      backups: { pgbackrest: { restore: { enabled, repoName: 'repo1' } } },
    });
    const { unread } = await imported(cluster);
    expect(unread.some(({ name }) => name === 'backups.pgbackrest.restore')).toBe(enabled);
  });

  test('a retention in days is read, and one in backups is assumed', async () => {
    const timed = await imported(conf('repo1-retention-full=9\nrepo1-retention-full-type=time'));
    expect(timed.policy.retention).toBe(9 * DAY);
    expect(timed.codes).not.toContain('backup-retention');
    expect((await imported(conf('repo1-retention-full=9'))).codes).toContain('backup-retention');
  });

  test('only buckets in two regions give a copy', async () => {
    const one = bucket(1, 'eu-west-1');
    expect((await imported(conf(one))).policy.copyTo).toBe(null);
    expect((await imported(conf(one + bucket(2, 'eu-north-1')))).policy.copyTo).toBe('eu-north-1');
  });

  test("the server's archiving is not improved", async () => {
    const file = conf('archive-push-queue-max=1GiB');
    const { settings, notes } = await imported(file);
    expect(settings.archive_timeout).toBe(0);
    expect(notes).toContain('warning: archive-push-queue-max');
    expect((await imported(file, 'archive_timeout = 5min')).settings.archive_timeout).toBe(300e9);
    expect((await imported(file, 'archive_mode = off')).written.backup).toBe('off');
  });
});

const rds = (more = {}) => ({
  DBInstances: [
    {
      ...{ DBInstanceIdentifier: 'a', Engine: 'postgres', DBInstanceClass: 'db.m6g.large' },
      ...{ AllocatedStorage: 50, StorageType: 'gp3', AvailabilityZone: 'eu-west-1a', ...more },
    },
  ],
});

describe('the backups of RDS', () => {
  const COPY = 'arn:aws:rds:eu-north-1:1:auto-backup:ab-x';
  const instance = (values = {}) => ({
    ...{ type: 'aws_db_instance', name: 'a' },
    values: { engine: 'postgres', instance_class: 'db.m6g.large', arn: 'own', ...values },
  });
  const plan = (resources: object[], expressions = {}) => ({
    planned_values: { root_module: { resources } },
    configuration: { root_module: { resources: [{ address: 'aws_db_instance.a', expressions }] } },
  });

  test('have the described retention and copy, and 0 means none', async () => {
    const DBInstanceAutomatedBackupsReplications = [{ DBInstanceAutomatedBackupsArn: COPY }];
    const kept = rds({ BackupRetentionPeriod: 12, DBInstanceAutomatedBackupsReplications });
    const copy = {
      ...{ type: 'aws_db_instance_automated_backups_replication', name: 'far' },
      values: { id: COPY, source_db_instance_arn: 'own' },
    };
    for (const file of [kept, plan([instance({ backup_retention_period: 12 }), copy])]) {
      const { policy, codes } = await imported(file);
      expect(policy).toMatchObject({ retention: 12 * DAY, copyTo: 'eu-north-1' });
      expect(codes).not.toContain('backup-retention');
    }
    expect((await imported(rds({ BackupRetentionPeriod: 0 }))).policy).toBeUndefined();
  });

  test('are off if Terraform does not set them, and assumed if it does not know yet', async () => {
    const unset = await imported(plan([instance()]));
    expect([unset.policy, unset.codes.includes('backups-off')]).toEqual([undefined, true]);
    const later = await imported(plan([instance()], { backup_retention_period: {} }));
    expect([later.policy.retention, later.codes.includes('backup-retention')]).toEqual([DAY, true]);
  });

  test("are the cluster's in Aurora", async () => {
    const cluster = { DBClusterIdentifier: 'c', Engine: 'aurora-postgresql' };
    const { policy } = await imported(rds({ ...cluster, BackupRetentionPeriod: 1 }), {
      DBClusters: [{ ...cluster, BackupRetentionPeriod: 20 }],
    });
    expect(policy.retention).toBe(20 * DAY);
  });
});

describe("the fields of a cloud's description", () => {
  const sql = (more = {}, settings = {}) => ({
    ...{ kind: 'sql#instance', name: 'a', databaseVersion: 'POSTGRES_16', gceZone: 'us-east1-b' },
    settings: { tier: 'db-custom-2-7680', availabilityType: 'REGIONAL', ...settings },
    ...more,
  });
  const azure = (more = {}) => ({
    ...{ name: 'a', type: 'Microsoft.DBforPostgreSQL/flexibleServers', location: 'westeurope' },
    ...{ availabilityZone: '1', ...more },
  });
  const standby = (zone: string, state = 'Healthy') =>
    azure({ highAvailability: { mode: 'ZoneRedundant', standbyAvailabilityZone: zone, state } });
  const multiAz = (zone: string) => rds({ MultiAZ: true, SecondaryAvailabilityZone: zone });
  const pending = (PendingModifiedValues: object) => rds({ PendingModifiedValues });
  const group = (status: string) => rds({ DBParameterGroups: [{ ParameterApplyStatus: status }] });

  test.each([
    [
      'DBInstanceStatus',
      rds({ DBInstanceStatus: 'stopped' }),
      rds({ DBInstanceStatus: 'available' }),
    ],
    ['PendingModifiedValues.MultiAZ', pending({ MultiAZ: false }), pending({ Password: SECRET })],
    ['ParameterApplyStatus', group('pending-reboot'), group('in-sync')],
    ['StatusInfos', rds({ StatusInfos: [{ Normal: false }] }), rds({ StatusInfos: [] })],
    ['all in eu-west-1a', multiAz('eu-west-1a'), multiAz('eu-west-1b')],
    ['NewBackupMode', rds({ NewBackupMode: SECRET }), rds({ NewBackupMode: false })],
    ['state', sql({ state: 'SUSPENDED' }), sql({ state: 'RUNNABLE' })],
    ['activationPolicy', sql({}, { activationPolicy: 'NEVER' }), sql()],
    ['failoverReplica', sql({ failoverReplica: { available: false } }), sql()],
    ['all in us-east1-b', sql({ secondaryGceZone: 'us-east1-b' }), sql()],
    ['state', azure({ state: 'Stopped' }), azure({ state: 'Ready' })],
    ['highAvailability.state', standby('2', 'CreatingStandby'), standby('2')],
    ['all in westeurope-1', standby('1'), standby('2')],
  ])('%s gets a warning only if it is unusual', async (text, unusual, usual) => {
    const warning = new RegExp(`^warning: .*${text}`, 'm');
    expect((await imported(unusual)).notes).toMatch(warning);
    expect((await imported(usual)).notes).not.toMatch(warning);
  });

  test.each([
    rds({ DBInstanceStatus: 'stopped' }),
    sql({ state: 'SUSPENDED' }),
    azure({ state: 'Stopped' }),
  ])('a server that is out of service leaves latency open (%#)', async (file) => {
    expect(await gapsOf(file)).toContainEqual({ affects: ['downtime', 'waits'] });
  });

  test.each([
    ['999GB', rds({ MaxAllocatedStorage: 999 })],
    [undefined, rds({ MaxAllocatedStorage: 0 })],
    ['65536GB', sql({}, { storageAutoResize: true, storageAutoResizeLimit: '0' })],
    ['500GB', sql({}, { storageAutoResize: true, storageAutoResizeLimit: '500' })],
    [undefined, sql({}, { storageAutoResize: false, storageAutoResizeLimit: '500' })],
    ['4096GB', azure({ storage: { storageSizeGb: 128, autoGrow: 'Enabled' } })],
    [undefined, azure({ storage: { storageSizeGb: 4095, autoGrow: 'Enabled' } })],
  ])('let the disk grow to %s', async (size, file) => {
    expect((await imported(file)).written.hardware.db.disk.max_size).toBe(size);
  });

  test.each([
    ['eu', 'eu'],
    ['us-east1', null],
    [undefined, 'us'],
  ])('keep the backups of the location %s in %s', async (location, copyTo) => {
    const file = sql({ region: 'us-east1' }, { backupConfiguration: { enabled: true, location } });
    const { policy, codes } = await imported(file);
    expect([policy.copyTo, codes.includes('backup-region')]).toEqual([copyTo, !location]);
  });

  test('those that change no drill change neither the scenario nor the notes', async () => {
    const harmless = { MasterUsername: SECRET, KmsKeyId: SECRET, PreferredBackupWindow: '01:00' };
    const [plain, full] = [await imported(rds()), await imported(rds(harmless))];
    expect([full.written, full.notes]).toEqual([plain.written, plain.notes]);
    expect((await imported(rds({ Novelty: 1 }))).notes).toMatch(/warning: .*: Novelty;/);
  });
});

test.each([
  ['{}', true, 1],
  ['{repository: local}', false, 0],
  ['{repository: local, copy_to: us-west-2}', true, 2],
])('backup: %s outlasts the servers: %s', (backup, survives, charges) => {
  const { runs } = load(`duration: 1s
servers: {pg1: {}}
backup: ${backup}
workload: {pgbench: {scale: 1}, clients: {app: {count: 1, rate: 5/s, run: simple-update}}}`);
  const result = simulate(runs[0]);
  expect(estimateRestores(runs[0], result).after({ kind: 'total-loss' }) !== null).toBe(survives);
  expect(result.bill.filter(({ category }) => category === 'backups')).toHaveLength(charges);
});

describe('backup.copy_to', () => {
  test.each([
    ['us-east-1', 'us-west-2', true, false],
    ['us-east-1', 'b', false, true],
    ['us-east-1', 'us-east-1c', false, true],
    ['us-east-1', 'US-East-1', false, true],
    ['us-east-1', 'us-east-1-bos-1a', false, true],
    ['us-east-1', 'us-west-2a', false, true],
    ['us-east-1', 'offsite', true, true],
    ['europe-west1', 'europe-west1-b', false, true],
    ['europe-west1', 'europe-west10', true, false],
    ['eastus', 'eastus-2', false, true],
    ['eastus', 'eastus2', true, false],
    ['dc1', 'dc2', true, false],
    ['dc1', 'dc10', true, false],
    ['dc1', 'b', false, true],
  ])('from %s to %s is a copy: %s', (home, place, isCopy, warns) => {
    const { scenario, warnings } = load(`network: {zones: {a: ${home}, b: ${home}}}
servers: {pg1: {}}
backup: {copy_to: ${place}}
workload: {clients: {app: {}}}`);
    expect(scenario.backups.get('pg1').copyTo).toBe(isCopy ? place : null);
    expect(JSON.stringify(warnings).includes('copy_to')).toBe(warns);
  });
});

test.each(['', 'mem_limit: 1g'])(
  'containers with {%s} lose their only disk together',
  async (limit) => {
    const compose = `services:
  primary: {image: postgres, ${limit}}
  replica: {image: postgres, ${limit}}`;
    const [{ scenario, values }] = load((await importTexts({ compose })).scenario).runs;
    const lost = failuresOf(scenario, values).filter(({ kind }) => kind === 'disk-loss');
    expect(lost).toMatchObject([{ needsRestore: true, aliases: ['disk-loss:replica'] }]);
  },
);

test("an operator's backups are moved in its manifest, and not in pgbackrest.conf", async () => {
  const manifest = JSON.stringify({
    apiVersion: 'postgres-operator.crunchydata.com/v1beta1',
    kind: 'PostgresCluster',
    metadata: { name: 'db' },
    spec: {
      instances: [{ replicas: 2 }],
      backups: { pgbackrest: { repos: [{ name: 'repo1', volume: {} }] } },
    },
  });
  const { scenario, runs } = load((await importTexts({ 'db.json': manifest })).scenario);
  const steps = stepsFor('backups', runs[0], scenario, { 'backup.repository': null });
  expect(steps.map(({ text }) => text)).toEqual([expect.stringMatching(/^In db.json, .* outside/)]);
});
