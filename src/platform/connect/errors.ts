/** The errors of connecting. No message contains a password. */

/** No connection was made. `subject` is a server, a file or a parameter. */
export class ConnectError extends Error {
  readonly subject: string;
  /** The cause and the fix. */
  readonly why: string;

  constructor(subject: string, why: string) {
    super(`${subject}: ${why}`);
    this.subject = subject;
    this.why = why;
  }
}

/** The parameters are valid, but no server could be reached or accepted the login. */
export class ServerUnavailable extends ConnectError {}
