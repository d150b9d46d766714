/** Yields copies of a value with one list entry or key removed, at any depth. */
export function* simplerValues(value: unknown): Iterable<unknown> {
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) {
      const fewer = value.toSpliced(i, 1);
      yield fewer.length === 1 && typeof fewer[0] === 'string' ? fewer[0] : fewer;
    }
    for (const [i, entry] of value.entries()) {
      for (const simpler of simplerValues(entry)) yield value.with(i, simpler);
    }
  } else if (typeof value === 'object' && value !== null) {
    const map = value as Readonly<Record<string, unknown>>;
    for (const key of Object.keys(map)) {
      const { [key]: entry, ...rest } = map;
      yield rest;
      for (const simpler of simplerValues(entry)) yield { ...map, [key]: simpler };
    }
  }
}
