/** A point of a sweep: a value for every swept path. */
export interface SweepPoint {
  /** `path=value,...`, in file order. */
  readonly name: string;
  readonly values: Readonly<Record<string, unknown>>;
}

/** The sweep's points, or the reason why it is invalid. */
export type SweepPoints =
  | { readonly ok: true; readonly points: readonly SweepPoint[] }
  | { readonly ok: false; readonly why: string };

const MOST_POINTS = 5_000;

/** The cross product of all swept values, the last path varying fastest. */
export function sweepPoints(
  sweep: Readonly<Record<string, readonly unknown[]>> | undefined,
): SweepPoints {
  if (sweep === undefined) return { ok: true, points: [] };
  const entries = Object.entries(sweep);
  const total = entries.reduce((product, [, values]) => product * values.length, 1);
  if (total > MOST_POINTS)
    return { ok: false, why: `has ${total} points; the limit is ${MOST_POINTS}` };
  let points: (readonly [string, unknown])[][] = entries.length === 0 ? [] : [[]];
  for (const [path, values] of entries)
    points = points.flatMap((point) => values.map((value) => [...point, [path, value] as const]));
  return {
    ok: true,
    points: points.map((point) => ({
      name: pointName(Object.fromEntries(point)),
      values: Object.fromEntries(point),
    })),
  };
}

/** Names a point by its values: `path=value,...`. */
export function pointName(values: SweepPoint['values']): string {
  const parts = Object.entries(values).map(([path, value]) => `${path}=${valueText(value)}`);
  return parts.join(',');
}

/** Formats a value for the name of a point. */
export function valueText(value: unknown): string {
  if (typeof value === 'string') return value;
  return JSON.stringify(value) ?? String(value);
}
