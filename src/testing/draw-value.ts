/**
 * Generates values for part of the scenario language from the JSON Schema of its zod schema, so new
 * faults are covered automatically. The caller must check constraints that a schema cannot express,
 * such as two sides that must differ.
 */
import { MILLISECOND } from '../kernel/time.ts';
import type { ValueKind } from '../scenario/schema/values.ts';
import { writeDuration } from '../scenario/units.ts';
import { type Choices, onceIn, oneOf, scaled, shuffled } from './choices.ts';

/** The subset of JSON Schema that zod emits for the scenario language. */
export interface ValueSchema {
  readonly valueKind?: ValueKind;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly anyOf?: readonly ValueSchema[];
  readonly properties?: Readonly<Record<string, ValueSchema>>;
  readonly required?: readonly string[];
  readonly items?: ValueSchema;
  readonly minItems?: number;
  readonly maxItems?: number;
}

/** The scenario's names that the value has not used yet. */
export class Names {
  private left: string[];

  constructor(choices: Choices, names: readonly string[]) {
    this.left = shuffled(choices, names);
  }

  take(): string {
    return this.left.pop() ?? 'nobody';
  }

  /** Distributes all or some of the remaining names over `count` sides. */
  sides(choices: Choices, count: number): string[][] {
    const sides = Array.from({ length: count }, () => [this.take()]);
    const isWhole = !onceIn(choices, 4);
    for (const name of this.left) {
      if (isWhole || onceIn(choices, 2)) oneOf(choices, sides).push(name);
    }
    this.left = [];
    return sides;
  }
}

type Draw = (choices: Choices, names: Names) => unknown;

const drawDuration: Draw = (choices) => writeDuration(scaled(choices, 1, 10_000) * MILLISECOND);

/** How each kind of value is drawn. Other kinds are drawn by their structure. */
const DRAWS: Readonly<Partial<Record<ValueKind, Draw>>> = {
  target: (_, names) => names.take(),
  duration: drawDuration,
  distribution: drawDuration,
  number: (choices) => scaled(choices, 2, 200),
  factor: (choices) => scaled(choices, 2, 200),
  share: (choices) => `${scaled(choices, 1, 60)}%`,
  size: (choices) => `${scaled(choices, 1, 1024)}MB`,
  throughput: (choices) => `${scaled(choices, 1, 500)}MB/s`,
  jump: (choices) => `${oneOf(choices, ['', '-'])}${scaled(choices, 1, 3600)}s`,
  drift: (choices) => oneOf(choices, [1, -1]) * scaled(choices, 1, 100_000),
  bandwidth: (choices) => `${scaled(choices, 1, 10_000)}Mbit`,
};

export function drawValue(schema: ValueSchema, choices: Choices, names: Names): unknown {
  const { valueKind, anyOf, enum: words, items, properties, type } = schema;
  const draw = valueKind && DRAWS[valueKind];
  if (draw) return draw(choices, names);
  if (anyOf) {
    const form = onceIn(choices, 3) ? oneOf(choices, anyOf) : anyOf[0]!; // the plainest comes first
    return drawValue(form, choices, names);
  }
  if (words) return oneOf(choices, words);
  if (items) return drawList(schema, items, choices, names);
  if (properties) return drawMap(schema, properties, choices, names);
  return type === 'null' ? null : (schema.const ?? names.take());
}

/** Generates a list with at most one entry above its minimum. Partition sides share all names. */
function drawList(schema: ValueSchema, items: ValueSchema, choices: Choices, names: Names) {
  const least = Math.max(1, schema.minItems ?? 1);
  const length = Math.min(schema.maxItems ?? least + 1, least + (onceIn(choices, 4) ? 1 : 0));
  if (items.anyOf?.some((form) => form.items !== undefined)) return names.sides(choices, length);
  return Array.from({ length }, () => drawValue(items, choices, names));
}

function drawMap(
  { required = [] }: ValueSchema,
  properties: Readonly<Record<string, ValueSchema>>,
  choices: Choices,
  names: Names,
): Record<string, unknown> {
  const chosen = Object.entries(properties).filter(
    ([key]) => required.includes(key) || onceIn(choices, 2),
  );
  return Object.fromEntries(
    chosen.map(([key, schema]) => [key, drawValue(schema, choices, names)]),
  );
}
