/**
 * HAProxy's stick table. It maps a client's address (`stick on src`) or the port's address (`stick
 * on dst`, shared by all clients) to the server last used, so that the next connection goes there
 * too.
 *
 * An entry expires `expire` after its last use. Each new connection reserves an entry before its
 * server is known. In a full table, that evicts the least recently used entries; with `nopurge`,
 * nothing is stored, not even a new server for an existing key. Verified on HAProxy 2.6. Left out:
 * peers, `store`, conditions, multiple rules, key conversion by `type`. Source: HAProxy
 * src/stick_table.c: stksess_new, stktable_trash_oldest, stktable_touch_local; src/stream.c:
 * process_sticking_rules, process_store_rules; manual, "stick-table", "stick on".
 */
import {
  MICROSECOND,
  MILLISECOND,
  MINUTE,
  type Nanoseconds,
  NEVER,
  SECOND,
} from '../kernel/time.ts';

export interface StickTableSettings {
  readonly size: number;
  /** If null, entries stay until evicted. */
  readonly expire: Nanoseconds | null;
  readonly nopurge: boolean;
}

interface Entry<Server> {
  readonly server: Server;
  readonly usedAt: Nanoseconds;
}

export class StickTable<Server> {
  private readonly settings: StickTableSettings;
  /** Entries by key, least recently used first. */
  private readonly entries = new Map<number, Entry<Server>>();
  /** Entries reserved by connections in progress. */
  private reserved = 0;

  constructor(settings: StickTableSettings) {
    this.settings = settings;
  }

  /** Returns the server for a key, and marks the entry as used. */
  find(key: number, now: Nanoseconds): Server | undefined {
    this.expire(now);
    const entry = this.entries.get(key);
    if (entry) this.write(key, entry.server, now);
    return entry?.server;
  }

  /** Reserves an entry; false if the table is full. Follow with `store` or `release`. */
  reserve(now: Nanoseconds): boolean {
    const { size, nopurge } = this.settings;
    this.expire(now);
    if (this.entries.size + this.reserved >= size) {
      if (nopurge || this.entries.size === 0) return false;
      let surplus = Math.floor(size / 256) + 1;
      for (const key of this.entries.keys()) if (surplus-- > 0) this.entries.delete(key);
    }
    this.reserved++;
    return true;
  }

  store(key: number, server: Server, now: Nanoseconds): void {
    this.release();
    this.write(key, server, now);
  }

  release(): void {
    this.reserved--;
  }

  private write(key: number, server: Server, now: Nanoseconds): void {
    this.entries.delete(key);
    this.entries.set(key, { server, usedAt: now });
  }

  private expire(now: Nanoseconds): void {
    const { expire } = this.settings;
    for (const [key, { usedAt }] of this.entries) {
      if (now - usedAt < (expire ?? NEVER)) return;
      this.entries.delete(key);
    }
  }
}

const TYPES = ['ip', 'ipv4', 'ipv6', 'integer', 'string', 'binary'];
const WORDS = ['type', 'size', 'expire', 'nopurge', 'len'];
const SIZES: Readonly<Record<string, number>> = { '': 1, k: 1 << 10, m: 1 << 20, g: 1 << 30 };
const TIMES: Readonly<Record<string, Nanoseconds>> = {
  ...{ '': MILLISECOND, us: MICROSECOND, ms: MILLISECOND, s: SECOND, m: MINUTE, min: MINUTE },
  ...{ h: 60 * MINUTE, d: 24 * 60 * MINUTE },
};

/** Parses `type ip size 1 expire 30m` as in haproxy.cfg. Returns an error message if invalid. */
export function parseStickTable(text: string): StickTableSettings | string {
  const given = new Map<string, string>();
  const words = text.trim().split(/\s+/);
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    if (!WORDS.includes(word))
      return `unexpected ${word || 'nothing'}; expected one of ${WORDS.join(', ')}`;
    given.set(word, word === 'nopurge' ? '' : (words[++i] ?? ''));
  }
  const type = given.get('type') ?? '';
  if (!TYPES.includes(type)) return `needs a type: ${TYPES.join(', ')}`;
  const size = quantity(given.get('size') ?? '', SIZES);
  if (!size) return 'needs a size, which is the maximum number of entries, such as size 100k';
  const expire = given.get('expire');
  const lifetime = expire === undefined ? null : quantity(expire, TIMES);
  if (lifetime === undefined)
    return `expire ${expire} is not a valid time; use a value such as 30m`;
  return { size, expire: lifetime || null, nopurge: given.has('nopurge') };
}

function quantity(text: string, units: Readonly<Record<string, number>>): number | undefined {
  const [, digits, unit] = /^(\d+)([a-z]*)$/.exec(text.toLowerCase()) ?? [];
  return unit === undefined || !(unit in units) ? undefined : Number(digits) * units[unit]!;
}
