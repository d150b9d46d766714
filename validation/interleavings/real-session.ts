/** A connection to a real server, whose statement may stay blocked while other sessions run. */
import pg from 'pg';
import type { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import type { StepResult } from './interleaving.ts';
import type { Answer } from './transcripts/transcript.ts';

export const RECOVERY_CONFLICT = '40001';
const CANNOT_CONNECT = '08001';
const CONNECTION_LOST = '08006';
const AS_TEXT = { getTypeParser: () => String };

type Addressed = Pick<RealPostgres, 'url'>;
type Reply = Omit<StepResult, 'endedAt'>;

export class RealSession<Server extends Addressed = Addressed> {
  pid = 0;
  /** Resolves when the current statement ends; null while the session is idle. */
  running: Promise<void> | null = null;
  readonly server: Server;
  private client!: pg.Client;
  private hasConnected = false;
  /** The error with which the server ended the idle session. */
  private fatalError: pg.DatabaseError | undefined;
  /** The last command tag, of which the client's result has only the first word. */
  private tag = '';

  constructor(server: Server) {
    this.server = server;
  }

  async connect(): Promise<this> {
    const client = new pg.Client(this.server.url('postgres'));
    client.on('error', (error) => {
      if (client === this.client) this.fatalError ??= error as pg.DatabaseError;
    });
    client.connection.on('commandComplete', ({ text }) => {
      this.tag = text;
    });
    client.connection.on('backendKeyData', ({ processID }) => {
      this.pid = processID;
    });
    this.client = client;
    this.hasConnected = false;
    this.fatalError = undefined;
    await client.connect();
    this.hasConnected = true;
    return this;
  }

  async execute(script: string): Promise<void> {
    // The client would queue the query for ever.
    if (!this.hasConnected) throw new Error('The session has no connection.');
    await this.client.query(script);
  }

  /** Returns a query's first value. The query is repeated if a recovery conflict cancels it. */
  async readValue<Value>(text: string, ...values: unknown[]): Promise<Value> {
    try {
      const { rows } = await this.client.query({ text, values, rowMode: 'array' });
      return rows[0]![0];
    } catch (thrown) {
      const { code, severity } = this.fatalError ?? (thrown as pg.DatabaseError);
      if (code !== RECOVERY_CONFLICT) throw thrown;
      if (severity === 'FATAL') await this.connect();
      return this.readValue(text, ...values);
    }
  }

  /** Sends a statement. After an error the session rolls back, as a simulated client does. */
  send(sql: string, onReply: (reply: Reply) => void): void {
    this.track(this.awaitReply(sql), onReply);
  }

  /** Sends a statement as psql does: a failed block stays open, and a lost connection is reset. */
  ask(sql: string, onAnswer: (answer: Answer) => void): void {
    this.track(this.awaitAnswer(sql), onAnswer);
  }

  private track<Result>(statement: Promise<Result>, onEnd: (result: Result) => void): void {
    this.running = statement.then((result) => {
      this.running = null;
      onEnd(result);
    });
  }

  private async awaitAnswer(text: string): Promise<Answer> {
    if (!this.hasConnected) await this.connect().catch(() => null);
    if (!this.hasConnected)
      return { error: { sqlstate: CANNOT_CONNECT, message: 'no connection' } };

    try {
      const { fields, rows } = await this.client.query({ text, rowMode: 'array', types: AS_TEXT });
      return { tag: this.tag, result: fields.length > 0 ? { columns: fields, rows } : null };
    } catch (thrown) {
      const { code, message, severity } = this.fatalError ?? (thrown as pg.DatabaseError);
      // A backend reports an error before it releases its locks, so wait until it is ready again.
      await (severity === 'ERROR' ? this.execute(';') : this.connect()).catch(() => null);
      return { error: { sqlstate: severity && code ? code : CONNECTION_LOST, message } };
    }
  }

  private async awaitReply(sql: string): Promise<Reply> {
    try {
      return { error: null, rows: (await this.client.query(sql)).rowCount };
    } catch (thrown) {
      const error = (this.fatalError ?? (thrown as pg.DatabaseError)).code;
      if (error === undefined) throw thrown;
      await this.execute('ROLLBACK').catch(() => this.connect());
      return { error, rows: null };
    }
  }
}
