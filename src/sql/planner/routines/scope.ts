/** The variables of a routine while it is translated, and what is known about their values. */
import { operation, type Scalar, type Term } from '../../compile/routines/model.ts';
import {
  type Cell,
  elementsOf,
  evaluate,
  type Frame,
  isEvaluated,
  truthOf,
  Unknown,
} from '../../compile/routines/values.ts';
import { type DataType, UNTYPED } from './catalog.ts';

export interface Variable {
  /** A frame slot, or a constant such as TG_OP. */
  readonly term: Term;
  readonly type: DataType;
  /** A record's fields, once they are known. */
  fields: ReadonlyMap<string, DataType>;
}

/** What a caller knows about an argument before the run. */
export interface Argument {
  /** Whether the simulator will have its value, so that conditions on it can be decided. */
  readonly isKnown: boolean;
  /** A typical value, for the custom plan. */
  readonly sample?: number;
  /** The typical length of an array. */
  readonly length?: number;
}

/** A reference to a variable, with the number of name parts that it consumed. */
export interface Reference {
  readonly term: Term;
  readonly type: DataType;
  readonly fields: ReadonlyMap<string, DataType>;
  readonly parts: number;
}

const NO_FIELDS: ReadonlyMap<string, DataType> = new Map();

/** The slots of NEW and OLD in a trigger's frame. */
export const NEW = { variable: 0 } as const;
export const OLD = { variable: 1 } as const;

function sampleOf({ sample, length }: Argument): Cell {
  if (length !== undefined) return Array.from({ length }, () => new Unknown());
  return sample ?? new Unknown();
}

export class Scope {
  /** The routine's name and block labels, which may qualify a variable. */
  readonly qualifiers = new Set<string>();
  /** Whether a column wins over a variable of the same name, as in SQL functions. */
  prefersColumns = false;
  /** In a trigger, the fields of NEW and OLD that the statement gives: `0.id`. Otherwise null. */
  knownFields: ReadonlySet<string> | null = null;
  /** The value of pg_trigger_depth(). */
  readonly depth: number;
  private readonly variables = new Map<string, Variable>();
  /** Slots that may hold an unknown value. A slot never becomes known again. */
  private readonly unknown = new Set<number>();
  private readonly samples: Frame = [];
  /** An Unknown for each slot, but for those that are certain to be null. */
  private readonly certain: Frame = [];

  constructor(depth: number) {
    this.depth = depth;
  }

  /** Adds a slot without a name. */
  allocate(given: Argument = { isKnown: true }): number {
    const slot = this.samples.push(sampleOf(given)) - 1;
    this.certain.push(new Unknown());
    if (!given.isKnown) this.unknown.add(slot);
    return slot;
  }

  declare(name: string, term: Term, type = UNTYPED, fields = NO_FIELDS): Variable {
    const variable = { term, type, fields };
    this.variables.set(name, variable);
    return variable;
  }

  alias(name: string, variable: Variable): void {
    this.variables.set(name, variable);
  }

  named(name: string): Variable | undefined {
    return this.variables.get(name);
  }

  /** Resolves `v`, `record.field`, `label.v` or `label.record.field`. */
  resolve(names: readonly string[]): Reference | undefined {
    const isQualified =
      names.length > 1 && this.qualifiers.has(names[0]!) && this.variables.has(names[1]!);
    const skipped = isQualified ? 1 : 0;
    const variable = this.variables.get(names[skipped] ?? '');
    const field = names[skipped + 1];
    if (variable === undefined) return undefined;
    if (field === undefined) return { ...variable, parts: skipped + 1 };
    if (!variable.type.isRecord) return undefined;
    return {
      term: operation('field', variable.term, { value: field }),
      type: variable.fields.get(field) ?? UNTYPED,
      fields: NO_FIELDS,
      parts: skipped + 2,
    };
  }

  /** Notes an assignment. */
  assigned(slot: number, given: Argument): void {
    if (!given.isKnown) this.unknown.add(slot);
    this.samples[slot] = sampleOf(given);
    this.certain[slot] = new Unknown();
  }

  /** Notes that a slot is null, as NEW is in a DELETE trigger. */
  isNull(slot: number): void {
    this.certain[slot] = null;
  }

  argumentOf(term: Term): Argument {
    const sample = evaluate(term, this.samples, null);
    const length = elementsOf(sample)?.length;
    return {
      isKnown: this.isKnown(term),
      ...(typeof sample === 'number' && { sample }),
      ...(length !== undefined && { length }),
    };
  }

  /** The truth of a condition that is the same in every execution; otherwise undefined. */
  constantTruth(condition: Term, given: ReadonlyMap<number, Scalar> = new Map()) {
    const frame = this.certain.map((cell, slot) => (given.has(slot) ? given.get(slot)! : cell));
    return truthOf(evaluate(condition, frame, null));
  }

  /** Whether the simulator will have the term's value. */
  isKnown(term: Term): boolean {
    if ('value' in term) return true;
    if ('variable' in term) return !this.unknown.has(term.variable);
    const { operator, operands } = term;
    if (operator === 'changed' || this.constantTruth(term) !== undefined) return true;
    const field = this.triggerField(operator === 'is null' ? operands[0]! : term);
    if (field !== undefined) return operator === 'is null' || this.knownFields!.has(field);
    if (operator === 'field') return false;
    return isEvaluated(operator) && operands.every((each) => this.isKnown(each));
  }

  /** Whether two terms are the same field of NEW and of OLD, or those rows themselves. */
  areNewAndOld(a: Term, b: Term): boolean {
    if (this.knownFields === null) return false;
    const whole = (term: Term) => ('variable' in term ? `${term.variable}.` : '');
    const [first, second] = [a, b].map((each) => this.triggerField(each) ?? whole(each)).sort();
    return first!.startsWith('0.') && second === `1${first!.slice(1)}`;
  }

  private triggerField(term: Term): string | undefined {
    if (this.knownFields === null || !('operator' in term) || term.operator !== 'field') return;
    const [row, name] = term.operands as [Term, Term];
    const isTriggerRow = 'variable' in row && row.variable <= OLD.variable;
    return isTriggerRow && 'value' in name ? `${row.variable}.${name.value}` : undefined;
  }
}
