/** What the simulated network carries between an application's socket and a real server. */
import type { Lsn } from '../../postgres/lsn.ts';
import type { Opaque } from '../../postgres/protocol/messages.ts';
import type { Transaction } from '../requests/request-statements.ts';
import type { Member } from '../twins/member.ts';
import type { SqlError } from '../wire.ts';

/** A transaction that a real server has committed. */
export interface Commit {
  readonly xid: number;
  /** Its commit time in Unix milliseconds. */
  readonly time: number;
  /** The standbys of which each had to confirm it, unless it was exempt from that. */
  readonly standbys: readonly string[];
}

/** What a piece of a server's output means for the application. */
export interface Meaning {
  readonly errors: SqlError[];
  /** The requests that ended without an error. */
  successes: number;
  /** Whether those requests only queried the catalog, which is no evidence of work. */
  isOfCatalog?: boolean;
  /** Whether a transaction has done some work and ended without an error. */
  hasCompleted?: boolean;
  readonly commits: Commit[];
  /** The channels on which the session now listens; absent if they have not changed. */
  channels?: ReadonlySet<string>;
  /** Whether a command has ended that can commit without logging its ID, such as CALL. */
  hasUnnamedCommit?: boolean;
  hasChangedSchema?: boolean;
  /** The session's BackendKeyData, in hexadecimal digits. */
  cancelKey?: string;
  /** The position that the twin must have flushed before the bytes leave. */
  lsn: Lsn;
}

/** Bounds the bytes in flight in one direction, as TCP's window does. */
export class Window {
  private static readonly BYTES = 1024 * 1024;
  private bytes = 0;
  private readonly sender: { pause(): unknown; resume(): unknown };

  constructor(sender: Window['sender']) {
    this.sender = sender;
  }

  sent(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes > Window.BYTES) this.sender.pause();
  }

  /** Writes bytes to their receiver, and frees the window once that has taken them. */
  deliver(bytes: Buffer, receiver: NodeJS.WritableStream): void {
    receiver.write(bytes, () => {
      this.bytes -= bytes.length;
      if (this.bytes <= Window.BYTES) this.sender.resume();
    });
  }
}

export interface Request {
  readonly bytes: Buffer;
  readonly window: Window;
  /** Called by the server that takes the session. */
  readonly onArrival?: (member: Member) => void;
}

export interface Reply {
  readonly bytes: Buffer;
  readonly window: Window;
  readonly meaning: Meaning;
  /** Whether the bytes end in the middle of a message. */
  readonly isPartial?: boolean;
  /** The transaction that the bytes end, if they end one. */
  readonly ended?: Transaction | undefined;
  /** Called once the application has the bytes. */
  readonly onDelivery: () => void;
}

export function opaque(cargo: Request | Reply): Opaque {
  return { type: 'opaque', cargo };
}
