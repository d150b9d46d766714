/** The little of Postgres's protocol that the relays read and write (manual, chapter 54). */

const HEADER_BYTES = 5;

/** Splits a stream into messages. Each begins with its type, except for a startup packet. */
export class MessageSplitter {
  private rest: Buffer = Buffer.alloc(0);
  private typeBytes: number;

  constructor(beginsWithStartup: boolean) {
    this.typeBytes = beginsWithStartup ? 0 : 1;
  }

  /** Returns the messages that `bytes` complete. */
  push(bytes: Buffer): Buffer[] {
    const messages: Buffer[] = [];
    this.rest = this.rest.length === 0 ? bytes : Buffer.concat([this.rest, bytes]);
    while (this.rest.length >= HEADER_BYTES) {
      const size = this.typeBytes + this.rest.readInt32BE(this.typeBytes);
      if (this.rest.length < size) break;
      messages.push(this.rest.subarray(0, size));
      this.rest = this.rest.subarray(size);
      this.typeBytes = 1;
    }
    return messages;
  }
}

export interface Message {
  readonly type: string;
  /** The start of the body. */
  readonly body: Buffer;
}

const KEPT_BODY_BYTES = 2048;

/** Reads the start of each message, so that a large result or value needs no memory. */
export class MessageScanner {
  private start: Buffer = Buffer.alloc(0);
  /** The bytes of the last message that have yet to pass. */
  private toSkip: number;

  constructor(toSkip = 0) {
    this.toSkip = toSkip;
  }

  /** Whether the bytes so far end with a whole message. */
  get isBetweenMessages(): boolean {
    return this.start.length === 0 && this.toSkip === 0;
  }

  push(bytes: Buffer): Message[] {
    const messages: Message[] = [];
    let rest = this.start.length === 0 ? bytes : Buffer.concat([this.start, bytes]);
    for (;;) {
      const skipped = Math.min(this.toSkip, rest.length);
      this.toSkip -= skipped;
      rest = rest.subarray(skipped);
      if (rest.length < HEADER_BYTES) break;

      const size = Math.max(HEADER_BYTES, 1 + rest.readInt32BE(1));
      const kept = Math.min(size, HEADER_BYTES + KEPT_BODY_BYTES);
      if (rest.length < kept) break;
      messages.push({ type: typeOf(rest), body: rest.subarray(HEADER_BYTES, kept) });
      this.toSkip = size;
    }
    this.start = rest;
    return messages;
  }
}

export function typeOf(message: Buffer): string {
  return message.toString('latin1', 0, 1);
}

export interface SqlError {
  readonly code: string;
  readonly message: string;
}

/** Reads the body of an ErrorResponse. */
export function readError(body: Buffer): SqlError {
  const fields = body.toString('utf8').split('\0');
  const field = (type: string): string => fields.find((each) => each[0] === type)?.slice(1) ?? '';
  return { code: field('C'), message: field('M') };
}

/** Writes the ErrorResponse that ends a session. */
export function fatalResponse({ code, message }: SqlError): Buffer {
  const response = Buffer.from(`E....SFATAL\0VFATAL\0C${code}\0M${message}\0\0`);
  response.writeInt32BE(response.length - 1, 1);
  return response;
}

export const ENCRYPTION_REQUEST_BYTES = 8;
const ENCRYPTION_CODES = [80877103, 80877104];

/** Whether a client's bytes begin with an SSLRequest or a GSSENCRequest. */
export function asksForEncryption(bytes: Buffer): boolean {
  return ENCRYPTION_CODES.includes(bytes.readInt32BE(4));
}

/** Returns the key of the session that a CancelRequest names; null for any other packet. */
export function cancelKeyOf(bytes: Buffer): string | null {
  return bytes.readInt32BE(4) === 80877102 ? bytes.toString('hex', 8) : null;
}

const TERMINATE = Buffer.from('X\0\0\0\x04', 'latin1');

export function endsWithTerminate(bytes: Buffer): boolean {
  return bytes.subarray(-TERMINATE.length).equals(TERMINATE);
}
