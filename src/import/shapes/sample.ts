/**
 * Keeps a random sample of a log's transactions in bounded memory. Transactions that start with the
 * same statement form a stratum, and the largest stratum is halved whenever the sample is full, so
 * rare transactions survive beside frequent ones. Texts among the values are kept only as hashes.
 */
import { fnv1a } from '../../kernel/hash.ts';
import { Random } from '../../kernel/index.ts';
import type {
  Isolation,
  LoggedStatement,
  LoggedTransaction,
  TransactionSink,
} from '../log/transaction.ts';

export type Text = Pick<LoggedStatement, 'kind' | 'key' | 'text'>;

type Value = LoggedStatement['values'][number];

export const NULL_VALUE = Number.NEGATIVE_INFINITY;

/**
 * A property must hold in this many sampled calls to count for all. By the rule of three, the
 * exceptions are then below 5% of the calls, with 95% confidence.
 */
export const CALLS_FOR_ALWAYS = 60;

export interface SampledStatement {
  readonly text: Text;
  /**
   * Equal values have equal numbers. An integer is itself, a hash ends in .5, NULL is `NULL_VALUE`,
   * and an unknown value is NaN.
   */
  readonly values: readonly number[];
  /** Numbers that sort as the values of this transaction do. For an array, its length. */
  readonly ranks: readonly number[];
}

export interface SampledTransaction {
  readonly isExplicit: boolean;
  readonly isolation: Isolation | null;
  readonly isRolledBack: boolean;
  readonly statements: readonly SampledStatement[];
}

interface Stratum {
  /** The chance that a transaction is kept. */
  share: number;
  seen: number;
  size: number;
  kept: { readonly transaction: SampledTransaction; readonly size: number }[];
}

/** The size of the sample, in units of about 16 bytes. */
const CAPACITY = 1_500_000;
const SIZES = { transaction: 30, statement: 10, charactersPerUnit: 8 };
const MAX_STRATA = 2000;
/** The characters of the texts that transactions share. Further texts count towards the size. */
const MAX_SHARED_TEXT = 4_000_000;
const MAX_STATEMENTS = 5000;
/** The values of a statement beyond this number are not looked at. */
const MAX_VALUES = 200;

export class TransactionSample implements TransactionSink {
  private readonly strata = new Map<number, Stratum>();
  private readonly texts = new Map<string, Text>();
  private readonly random = new Random('import/log');
  private readonly capacity: number;
  private characters = 0;
  private size = 0;

  constructor(capacity = CAPACITY) {
    this.capacity = capacity;
  }

  add(logged: LoggedTransaction): void {
    const { statements, ending, isolation } = logged;
    // The model has serialization failures of its own, so those of the log would count twice.
    const mayHaveConflicted =
      ending === 'error' && (isolation ?? 'read committed') !== 'read committed';
    if (ending === 'cut' || mayHaveConflicted || statements.length > MAX_STATEMENTS) return;
    const first = statements.find(({ kind, hasFailed }) => kind === 'work' && !hasFailed);
    if (first === undefined) return;
    const stratum = this.stratumOf(hashOf(first.key) + Number(logged.isExplicit));
    stratum.seen += 1;
    if (!this.random.chance(stratum.share)) return;
    const kept = this.reduce(logged);
    stratum.kept.push(kept);
    stratum.size += kept.size;
    this.size += kept.size;
    while (this.size > this.capacity) this.halveLargest();
  }

  /** Returns the sample. A `weight` is the number of logged transactions that one stands for. */
  transactions(): { readonly transaction: SampledTransaction; readonly weight: number }[] {
    return [...this.strata.values()].flatMap(({ kept, seen }) =>
      kept.map(({ transaction }) => ({ transaction, weight: seen / kept.length })),
    );
  }

  private stratumOf(hash: number): Stratum {
    const key = this.strata.size < MAX_STRATA || this.strata.has(hash) ? hash : 0;
    return this.strata.getOrInsert(key, { share: 1, seen: 0, size: 0, kept: [] });
  }

  private halveLargest(): void {
    const largest = [...this.strata.values()].reduce((a, b) => (b.size > a.size ? b : a));
    largest.share /= 2;
    largest.kept = largest.kept.filter(() => this.random.chance(0.5));
    this.size -= largest.size;
    largest.size = largest.kept.reduce((sum, { size }) => sum + size, 0);
    this.size += largest.size;
  }

  private reduce({ isExplicit, isolation, ending, statements: all }: LoggedTransaction) {
    const done = all.filter(
      ({ kind, hasFailed }) => !hasFailed && !/^(?:commit|rollback|utility)$/.test(kind),
    );
    const given = done.map(({ values }) => values.slice(0, MAX_VALUES));
    const order = orderOf(given.flat());
    let size = SIZES.transaction;
    const statements = done.map(({ kind, key, text }, at): SampledStatement => {
      const shared = this.texts.get(text) ?? this.share({ kind, key, text });
      if (shared === null) size += (key.length + text.length) / SIZES.charactersPerUnit;
      size += SIZES.statement + given[at]!.length;
      const values = given[at]!.map(numberOf);
      const ranks = given[at]!.map((value, i) => order.get(value) ?? values[i]!);
      return { text: shared ?? { kind, key, text }, values, ranks };
    });
    const transaction = { isExplicit, isolation, isRolledBack: ending !== 'commit', statements };
    return { transaction, size };
  }

  private share(text: Text): Text | null {
    if (this.characters > MAX_SHARED_TEXT) return null;
    this.characters += text.key.length + text.text.length + 100;
    this.texts.set(text.text, text);
    return text;
  }
}

const INTEGER = /^-?\d{1,15}$/;

function numberOf(value: Value): number {
  if (value === undefined) return Number.NaN;
  if (value === null) return NULL_VALUE;
  return INTEGER.test(value) ? Number(value) : hashOf(value) + 0.5;
}

/** Returns the rank of each text among the texts, and the length of each array. */
function orderOf(values: readonly Value[]): Map<Value, number> {
  const texts = values.filter(
    (each): each is string => typeof each === 'string' && !INTEGER.test(each),
  );
  return new Map([...new Set(texts)].sort().map((text, at) => [text, lengthOf(text) ?? at]));
}

function lengthOf(text: string): number | null {
  if (text[0] !== '{' || text.at(-1) !== '}') return null;
  return text === '{}' ? 0 : text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, '').split(',').length;
}

/** A hash of 48 bits, from two runs of FNV-1a with different primes. */
function hashOf(text: string): number {
  return (fnv1a(text, 0x5bd1e995) >>> 16) * 0x1_0000_0000 + fnv1a(text);
}
