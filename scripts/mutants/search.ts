/**
 * Finds the mistakes that tests catch, by group testing. Each mistake first meets its nearest files
 * alone. The survivors then meet all other files together, and bisection explains each failure.
 */

/** The recorded seconds of the files that a mistake meets alone, and of one run of a group. */
const ALONE_SECONDS = 8;
const GROUP_SECONDS = 200;
/** A file among the nearest to a survivor goes before others that cost this many times less. */
const NEARNESS = { files: 40, weight: 20 };

export interface Failure {
  readonly file: string;
  /** The title of the test, or how the file ended. */
  readonly test: string;
  readonly isHang?: boolean;
}

export interface Outcome {
  readonly passed: readonly string[];
  /** The first failure that counts; it ends the run. */
  readonly failure: Failure | null;
  /** The planted mistakes that were executed. */
  readonly reached: readonly string[];
}

export interface Findings {
  /** The files that passed with no other mistake planted, and those that passed in a group. */
  alone: string[];
  grouped: string[];
  isReached: boolean;
  caughtBy?: Failure;
}

/** All that a search has learned, as plain data from which it can resume. */
export interface Progress {
  readonly mistakes: Record<string, Findings>;
  /** The files that passed without any mistake. */
  readonly sound: string[];
  /** The files that failed although no mistake was executed. They catch nothing. */
  readonly unsound: Failure[];
}

export interface Suite {
  readonly files: readonly string[];
  secondsOf(file: string): number;
  /** Returns all files, with those nearest to the mistake first. */
  nearest(id: string): readonly string[];
  /** Runs the files in order, in a new process with the `planted` mistakes. */
  run(files: readonly string[], planted: readonly string[]): Promise<Outcome>;
  onProgress(): void;
}

export const noProgress = (): Progress => ({ mistakes: {}, sound: [], unsound: [] });

export class Search {
  private readonly ids: readonly string[];
  private readonly suite: Suite;
  private readonly progress: Progress;
  /** The files that a job is running for the group. */
  private readonly taken = new Set<string>();

  constructor(ids: readonly string[], suite: Suite, progress: Progress) {
    this.ids = ids;
    this.suite = suite;
    this.progress = progress;
    for (const id of ids) progress.mistakes[id] ??= { alone: [], grouped: [], isReached: false };
  }

  /** Runs tests in `jobs` processes until each mistake is caught or has passed every file. */
  async finish(jobs: number): Promise<void> {
    const inParallel = (job: () => Promise<void>) => Promise.all(Array.from({ length: jobs }, job));
    const waiting = [...this.ids];
    await inParallel(async () => {
      for (let id = waiting.shift(); id; id = waiting.shift()) await this.tryAlone(id);
    });
    await inParallel(async () => {
      for (let files = this.nextBatch(); files.length > 0; files = this.nextBatch())
        await this.tryGroup(files);
    });
  }

  /** Returns the files that some surviving mistake has yet to meet. */
  filesLeft(): string[] {
    return this.suite.files.filter((file) => this.ids.some((id) => this.isDue(id, file)));
  }

  private isDue(id: string, file: string): boolean {
    const { caughtBy, alone, grouped } = this.progress.mistakes[id]!;
    if (caughtBy || alone.includes(file) || grouped.includes(file)) return false;
    return !this.progress.unsound.some((each) => each.file === file);
  }

  private async tryAlone(id: string): Promise<void> {
    const { suite } = this;
    const cheap = suite.nearest(id).filter((file) => suite.secondsOf(file) <= ALONE_SECONDS / 2);
    const files = this.within(ALONE_SECONDS, cheap).filter((file) => this.isDue(id, file));
    if (files.length > 0) await this.attempt(files, [id]);
  }

  private nextBatch(): string[] {
    const { suite, progress } = this;
    const survivors = this.ids.filter((id) => !progress.mistakes[id]!.caughtBy);
    const near = new Set(survivors.flatMap((id) => suite.nearest(id).slice(0, NEARNESS.files)));
    const cost = (file: string) => suite.secondsOf(file) / (near.has(file) ? NEARNESS.weight : 1);
    const free = this.filesLeft().filter((file) => !this.taken.has(file));
    free.sort((a, b) => cost(a) - cost(b));
    return this.within(GROUP_SECONDS, free);
  }

  /** Returns the first files, up to the one with which they take `seconds`. */
  private within(seconds: number, files: readonly string[]): string[] {
    let total = 0;
    return files.filter((file) => {
      const fits = total < seconds;
      total += this.suite.secondsOf(file);
      return fits;
    });
  }

  private async tryGroup(files: readonly string[]): Promise<void> {
    for (const file of files) this.taken.add(file);
    const group = this.ids.filter((id) => files.some((file) => this.isDue(id, file)));
    await this.attempt(files, group);
    for (const file of files) this.taken.delete(file);
  }

  /** Runs the files and explains a failure. Returns whether they all passed. */
  private async attempt(files: readonly string[], planted: readonly string[]): Promise<boolean> {
    const { passed, failure, reached } = await this.suite.run(files, planted);
    for (const id of planted) {
      const findings = this.progress.mistakes[id]!;
      const fresh = passed.filter((file) => this.isDue(id, file));
      findings[planted.length === 1 ? 'alone' : 'grouped'].push(...fresh);
      findings.isReached ||= reached.includes(id);
    }
    this.suite.onProgress();
    if (failure === null) return true;

    // Files share a process, so a failure counts only once it recurs with its file alone.
    const isAlone = planted.length === 1 && files.length === 1;
    if (reached.length === 0) this.progress.unsound.push(failure);
    else if (isAlone) await this.confirm(planted[0]!, failure);
    else await this.bisect(failure.file, reached);
    this.suite.onProgress();
    return false;
  }

  /** Tries halves of the suspects until a run fails. The caller tries again what is still due. */
  private async bisect(file: string, reached: readonly string[]): Promise<void> {
    const due = (ids: readonly string[]) => ids.filter((id) => this.isDue(id, file));
    // Mistakes that have each passed the file can fail it together, and must not hold up the rest.
    let suspects = due(reached).length > 0 ? due(reached) : due(this.ids);
    while (suspects.length > 0) {
      if (!(await this.attempt([file], suspects.slice(0, Math.ceil(suspects.length / 2))))) return;
      suspects = due(suspects);
    }
  }

  /** Counts a failure as a catch if the file passes without the mistake. */
  private async confirm(id: string, failure: Failure): Promise<void> {
    const { sound, unsound, mistakes } = this.progress;
    // A hang may come from a host that is busy now, so an earlier pass does not confirm it.
    if (failure.isHang || !sound.includes(failure.file)) {
      const control = await this.suite.run([failure.file], []);
      if (control.failure) return void unsound.push(control.failure);
      sound.push(failure.file);
    }
    mistakes[id]!.caughtBy = failure;
  }
}
