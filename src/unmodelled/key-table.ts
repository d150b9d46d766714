/** Classifies the keys of one section that the model does not read. */
import { type Effect, type GapEffect, harmless } from './effects.ts';

/** Where the connections to a server come from. Without it, they come from other hosts. */
export interface Layout {
  readonly areStandbysLocal: boolean;
  readonly areClientsLocal: boolean;
}

/** The effect of a key, or a function that gives it for the key's value. */
export type Rule = Effect | ((value: unknown, layout?: Layout) => Effect);

/**
 * A rule with the names of its keys, separated by white space. A name that ends in `*` stands for
 * all that begin so, and the longest such name applies.
 */
export type KeyGroup = readonly [rule: Rule, names: string];

/** Scenarios, imports and `SET` share a section's table, so a key has one effect everywhere. */
export class KeyTable {
  /** The effect of a key that no group lists. It reaches as far as the section does. */
  readonly unknown: GapEffect;
  private readonly rules: ReadonlyMap<string, Rule>;

  constructor(unknown: GapEffect, groups: readonly KeyGroup[]) {
    this.unknown = unknown;
    this.rules = new Map(
      groups.flatMap(([rule, names]) => names.match(/\S+/g)!.map((name) => [name, rule] as const)),
    );
  }

  /** The listed names, with their `*`. */
  get names(): string[] {
    return [...this.rules.keys()];
  }

  has(name: string): boolean {
    return this.ruleOf(name) !== undefined;
  }

  /** Returns the effect of ignoring a key. `value` is undefined if it is not known. */
  effectOf(name: string, value?: unknown, layout?: Layout): Effect {
    const rule = this.ruleOf(name) ?? this.unknown;
    return typeof rule === 'function' ? rule(value, layout) : rule;
  }

  private ruleOf(name: string): Rule | undefined {
    let rule = this.rules.get(name);
    for (let end = name.length; rule === undefined && end > 0; end--)
      rule = this.rules.get(`${name.slice(0, end)}*`);
    return rule;
  }
}

/** Returns the rule of a key that has an effect only while it is on, above 0 or not empty. */
export function whenOn(effect: Effect): Rule {
  return (value) => (value === undefined || isOn(value) ? effect : harmless('it is turned off'));
}

function isOn(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).some(isOn);
  return !/^(?:false|off|no|0|null|)$/i.test(String(value));
}
