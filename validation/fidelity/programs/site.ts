/** The place where a program runs: its packages, its own files and its database. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { serverAccount } from '../../../src/serve/real/installation.ts';

/** The name of the program's database, of its role, and the role's password. */
export const APP = 'app';

type Environment = Readonly<Record<string, string>>;

export class Site {
  readonly server: RealPostgres;
  /** The folder that the program is installed in. */
  readonly packages: string;
  /** A temporary folder for the program's files, and its working directory. */
  readonly files = mkdtempSync(join(tmpdir(), 'pgherd-program-'));
  private readonly launched: ChildProcess[] = [];

  /** `kept` is a folder that `close` kept. */
  constructor(server: RealPostgres, packages: string, kept: string | null = null) {
    this.server = server;
    this.packages = packages;
    if (kept !== null) execFileSync('cp', ['-aT', kept, this.files]);
    const account = serverAccount();
    if (account) execFileSync('chown', [`${account.uid}:${account.gid}`, this.files]);
  }

  get url(): string {
    return this.server.url(APP, `${APP}:${APP}`);
  }

  sql(script: string): string {
    return this.server.sql(APP, `SET ROLE ${APP}; ${script}`);
  }

  /** The host's multiarch folders under `parent` among the packages, such as those of libraries. */
  multiarch(parent: string): string[] {
    const folder = join(this.packages, parent);
    const names = existsSync(folder) ? readdirSync(folder) : [];
    return names.filter((name) => name.includes('-linux-')).map((name) => join(folder, name));
  }

  /** Loads a module of an npm package into this process. */
  async module<Module>(name: string): Promise<Module> {
    const path = createRequire(join(this.packages, 'package.json')).resolve(name);
    return import(pathToFileURL(path).href);
  }

  /** Runs a command to its end, and returns its output. */
  run([command, ...words]: readonly string[], environment: Environment = {}): string {
    const options = { ...this.options(environment), stdio: 'pipe', maxBuffer: 2 ** 26 } as const;
    return execFileSync(command!, words, { ...options, encoding: 'utf8' });
  }

  /** Starts a command that ends with the site, or with this process. */
  launch(words: readonly string[], environment: Environment = {}): ChildProcess {
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...words], {
      ...this.options(environment),
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    child.stdout!.resume();
    this.launched.push(child);
    return child;
  }

  /** Ends the launched commands, and moves the program's files to `keep` or removes them. */
  async close(keep: string | null = null): Promise<void> {
    for (const child of this.launched.splice(0)) {
      if (child.kill('SIGKILL')) await once(child, 'exit');
    }
    if (keep !== null) execFileSync('mv', [this.files, keep]);
    rmSync(this.files, { recursive: true, force: true });
  }

  private options(environment: Environment) {
    const folders = ['bin', 'usr/bin'].map((folder) => join(this.packages, folder));
    const env = {
      PATH: [...folders, '/usr/bin', '/bin'].join(':'),
      LD_LIBRARY_PATH: [...this.multiarch('usr/lib'), ...this.multiarch('lib')].join(':'),
      HOME: this.files,
      LANG: 'C.UTF-8',
      ...environment,
    };
    return { ...serverAccount(), cwd: this.files, env };
  }
}
