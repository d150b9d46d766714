/** The planning server crashed or was stopped at its time limit. Its database is gone. */
export class ServerStopped extends Error {
  readonly detail = null;
  readonly hint: string;
  readonly isTimeout: boolean;

  constructor(message: string, hint: string, isTimeout = false) {
    super(message);
    this.hint = hint;
    this.isTimeout = isTimeout;
  }

  static crashed(): ServerStopped {
    return new ServerStopped(
      'the embedded Postgres cannot run this statement',
      'It is nested too deeply, needs too much memory or starts a program. Simplify or remove it.',
    );
  }

  static timedOut(seconds: number): ServerStopped {
    return new ServerStopped(
      `this statement did not finish within ${seconds} s`,
      'Remove endless loops and bulk loads; give row counts in workload.statistics instead.',
      true,
    );
  }
}
