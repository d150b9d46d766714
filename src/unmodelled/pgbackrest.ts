/** The options of pgBackRest that give no repository (pgBackRest Configuration Reference). */
import { type Effect, harmless } from './effects.ts';
import { KeyTable } from './key-table.ts';
import {
  ACCESS,
  ADDRESS,
  FILE,
  LOGGING,
  NAME,
  OF_BACKUPS,
  SLOW_ARCHIVER,
  unlessDefault,
  whenMatching,
} from './tool-rules.ts';

const FAST = harmless('it compresses no more slowly than the default, gzip at level 6');

const PGBACKREST_KEYS = new KeyTable(OF_BACKUPS, [
  [NAME, 'stanza annotation'],
  [LOGGING, 'log-*'],
  [FILE, 'cmd cmd-ssh config* lock-path spool-path link-all link-map tablespace-map* repo1-path'],
  [
    ADDRESS,
    `pg1-* repo1-type repo1-host* repo1-s3-* repo1-azure-* repo1-gcs-* repo1-sftp-*
    repo1-storage-*`,
  ],
  [ACCESS, 'repo1-cipher-* tls-* neutral-umask allow-root backup-user backup-cmd backup-ssh-port'],
  [
    harmless('it only changes the rates of transfers, which the scenario assumes'),
    `archive-async archive-get-queue-max buffer-size compress delta process-max priority
    repo1-block* repo1-bundle* repo1-hardlink repo1-symlink sck-* tcp-*`,
  ],
  [whenMatching(/bz2/, SLOW_ARCHIVER, FAST), 'compress-type'],
  [(level) => (Number(level) <= 6 ? FAST : SLOW_ARCHIVER), 'compress-level*'],
  [
    harmless('it only says how a backup begins, checks its files or resumes'),
    `start-fast stop-auto backup-standby resume checksum-page page-header-check archive-copy
    archive-header-check archive-mode-check manifest-save-threshold type`,
  ],
  [
    harmless('a simulated transfer does not stall'),
    'archive-timeout archive-missing-retry db-timeout io-timeout protocol-timeout job-retry*',
  ],
  [harmless('it only configures a restored server'), 'recovery-option archive-mode force'],
  [harmless('it only says how many older backups are kept'), 'repo1-retention-* expire-auto'],
  [unlessDefault(OF_BACKUPS, 'full'), 'repo1-retention-archive-type'],
  [unlessDefault(OF_BACKUPS, 'y'), 'archive-check online'],
  [OF_BACKUPS, 'archive-push-queue-max db-include db-exclude'],
  [whenMatching(/base|global|pg_(?!log)/, OF_BACKUPS, harmless('it omits no data')), 'exclude'],
]);

/** Returns the effect of an option, whichever repository or server its number names. */
export function effectOfPgbackrestOption(name: string, value: unknown): Effect {
  return PGBACKREST_KEYS.effectOf(
    name.replace(/^(repo|pg)\d+-/, (_, kind) => `${kind}1-`),
    value,
  );
}
