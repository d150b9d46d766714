/** A temporary copy of the checkout, in which mistakes are planted and tests are run. */
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../shared/source.ts';
import {
  type Mistake,
  PLANTED_VARIABLE,
  REACHED_VARIABLE,
  SWITCH_PATH,
  SWITCH_TEXT,
  withSwitches,
} from './mistakes.ts';
import type { FileEvent } from './runner.ts';
import type { Failure, Outcome } from './search.ts';

/** A file hangs once it has taken these seconds, and this multiple of its recorded ones. */
const HANG = { seconds: 60, factor: 6 };
/** The seconds in which a file must clean up after a failure. */
const CLEAN_UP_SECONDS = 10;

export class Copy {
  readonly root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'pgherd-mutants-')));
  /** The files that git tracks or would track. */
  readonly paths: readonly string[];
  private readonly running = new Set<number>();
  private runs = 0;

  constructor() {
    const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
    const listed = execFileSync('git', words, { cwd: ROOT, encoding: 'utf8', maxBuffer: Infinity });
    this.paths = listed.split('\0').filter((path) => path && fs.existsSync(join(ROOT, path)));
    for (const path of this.paths) fs.cpSync(join(ROOT, path), join(this.root, path));
    fs.symlinkSync(join(ROOT, 'node_modules'), join(this.root, 'node_modules'));
  }

  textOf(path: string): string {
    return fs.readFileSync(join(this.root, path), 'utf8');
  }

  /** Returns a hash of the code and the tests, on which all findings depend. */
  fingerprint(): string {
    const hash = createHash('sha256');
    for (const path of this.paths
      .filter((each) => /^(src|test|bench|scripts|validation)\/.*\.ts$/.test(each))
      .sort())
      hash.update(`${path}\0${this.textOf(path)}\0`);
    return hash.digest('hex').slice(0, 12);
  }

  /** Builds the modules and the bundled program with all `mistakes`, each behind its switch. */
  async plant(mistakes: readonly Mistake[]): Promise<void> {
    fs.writeFileSync(join(this.root, SWITCH_PATH), SWITCH_TEXT);
    for (const path of new Set(mistakes.map((each) => each.path))) {
      const own = mistakes.filter((each) => each.path === path);
      fs.writeFileSync(join(this.root, path), await withSwitches(this.textOf(path), own));
    }
    const words = ['scripts/build/main.ts', '--program'];
    execFileSync(process.execPath, words, { cwd: this.root, stdio: 'inherit' });
  }

  /** Runs the files until one fails. Without a mistake, a file has only half the time to pass. */
  async run(
    files: readonly string[],
    planted: readonly string[],
    secondsOf: (file: string) => number,
  ): Promise<Outcome> {
    const reachedPath = join(this.root, `dist/reached-${this.runs++}`);
    fs.writeFileSync(reachedPath, '');
    const switches = { [PLANTED_VARIABLE]: planted.join(), [REACHED_VARIABLE]: reachedPath };
    // A plan that a mistake has changed must stay out of the user's cache.
    const cache = { XDG_CACHE_HOME: join(this.root, '.cache') };
    const child = spawn(process.execPath, ['scripts/mutants/runner.ts', ...files], {
      ...{ cwd: this.root, detached: true, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] },
      env: { ...process.env, ...cache, ...switches },
    });
    this.running.add(child.pid!);
    let errors = '';
    child.stderr!.on('data', (text) => {
      errors = (errors + text).slice(-2000);
    });

    const share = planted.length > 0 ? 1 : 0.5;
    const watch = new Watch((file) => share * (HANG.seconds + HANG.factor * secondsOf(file)));
    child.on('message', (event: FileEvent) => watch.receive(event));
    const timer = setInterval(() => {
      // A second on an overloaded host counts only as the share of a core that a process gets.
      if (watch.isOverdue(Math.min(1, availableParallelism() / loadavg()[0]!))) kill(child.pid!);
    }, 1000);
    await once(child, 'exit');
    clearInterval(timer);
    kill(child.pid!);
    this.running.delete(child.pid!);

    const { passed, failure } = watch.end();
    if (passed.length === 0 && !failure) throw new Error(`vitest ran no file:\n${errors}`);
    const reached = new Set(fs.readFileSync(reachedPath, 'utf8').split('\n'));
    return { passed, failure, reached: planted.filter((id) => reached.has(id)) };
  }

  remove(): void {
    for (const pid of this.running) kill(pid);
    fs.rmSync(this.root, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Ends the processes that are left in the group of a runner. */
function kill(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}

/** Follows the events of one runner, and notices a file that hangs or whose process dies. */
export class Watch {
  private readonly limitOf: (file: string) => number;
  private readonly passed: string[] = [];
  private failure: Failure | null = null;
  private current: string | null = null;
  private secondsLeft = Infinity;

  constructor(limitOf: (file: string) => number) {
    this.limitOf = limitOf;
  }

  receive({ kind, file, test }: FileEvent): void {
    if (kind === 'started') this.end();
    if (this.failure) return;
    this.current = kind === 'started' ? file : null;
    this.secondsLeft = kind === 'started' ? this.limitOf(file) : HANG.seconds;
    if (kind === 'ended') this.passed.push(file);
    if (kind === 'failed') this.fail({ file, test: test! });
  }

  /** Lets `seconds` pass, and returns whether the runner must be killed. */
  isOverdue(seconds: number): boolean {
    this.secondsLeft -= seconds;
    if (this.secondsLeft > 0) return false;
    if (this.current) this.failure ??= { file: this.current, test: 'it hangs', isHang: true };
    return true;
  }

  end(): Pick<Outcome, 'passed' | 'failure'> {
    if (this.current && !this.failure) this.fail({ file: this.current, test: 'its process dies' });
    return { passed: this.passed, failure: this.failure };
  }

  private fail(failure: Failure): void {
    this.failure = failure;
    this.secondsLeft = CLEAN_UP_SECONDS;
  }
}
