/** Installs a program's packages into a cache folder outside the project. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

export interface Packages {
  readonly registry: 'Debian' | 'conda-forge' | 'npm';
  /** The first one is the program itself. */
  readonly names: readonly string[];
}

/** Root runs the programs under the server's account, which cannot enter root's home. */
export function cacheFolder(): string {
  const own = process.getuid?.() === 0 ? '/var/cache' : join(homedir(), '.cache');
  return resolve(process.env['PGHERD_PROGRAMS'] ?? join(own, 'pgherd-programs'));
}

/** Thrown if a package manager is missing or fails. */
export class NotInstalled extends Error {}

/** Installs `packages` into a new `folder`, and returns the version of the first. */
export function install({ registry, names }: Packages, folder: string): string {
  rmSync(folder, { recursive: true, force: true });
  try {
    return INSTALLERS[registry](names, folder, names[0]!.replace(/(?!^)[@=].*/, ''));
  } catch (error) {
    throw new NotInstalled(`Cannot install ${names[0]} from ${registry}: ${error}`);
  }
}

const run = (command: string, ...words: string[]) =>
  execFileSync(command, words, { encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 });

type Installer = (names: readonly string[], folder: string, program: string) => string;

const INSTALLERS: Readonly<Record<Packages['registry'], Installer>> = {
  /** Only unpacks what the host lacks, so no maintainer script runs and no service starts. */
  Debian(names, folder, program) {
    const archives = join(folder, 'archives');
    mkdirSync(join(archives, 'partial'), { recursive: true });
    run(
      ...['apt-get', 'install', '--yes', '--download-only', '--reinstall'],
      ...['--no-install-recommends', '-o', `Dir::Cache::archives=${archives}`],
      ...['-o', 'Debug::NoLocking=1', ...names],
    );
    const files = readdirSync(archives).filter((name) => name.endsWith('.deb'));
    for (const name of files) run('dpkg-deb', '--extract', join(archives, name), folder);
    rmSync(archives, { recursive: true });
    return files.find((name) => name.startsWith(`${program}_`))!.split(/[_+-](?=\d|ds)/)[1]!;
  },
  'conda-forge'(names, folder, program) {
    const channel = ['--override-channels', '-c', 'conda-forge'];
    run('micromamba', 'create', '--yes', '--quiet', '-p', folder, ...channel, ...names);
    const record = new RegExp(`^${program}-(\\d[^-]*)-`);
    return readdirSync(join(folder, 'conda-meta')).flatMap((f) => record.exec(f)?.[1] ?? [])[0]!;
  },
  npm(names, folder, program) {
    mkdirSync(folder, { recursive: true });
    const quiet = ['--ignore-scripts', '--no-audit', '--no-fund', '--no-update-notifier'];
    run('npm', 'install', '--prefix', folder, ...quiet, ...names);
    const manifest = join(folder, 'node_modules', program, 'package.json');
    return JSON.parse(readFileSync(manifest, 'utf8')).version;
  },
};
