/** Copies a run's values for editing, and turns the edited copy into changes. */

import type { Values } from '../../components/wiring/values.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Changes } from '../simulator.ts';

export function copyOf({ values }: Run): Values {
  return JSON.parse(JSON.stringify(values)) as Values;
}

/** Returns the changes that turn `run` into the scenario with `values`. */
export function changesTo(run: Run, values: Values): Changes {
  const keys = new Set([...Object.keys(run.values), ...Object.keys(values)]);
  const changed = [...keys].filter(
    (key) => JSON.stringify(run.values[key]) !== JSON.stringify(values[key]),
  );
  return Object.fromEntries(changed.map((key) => [key, values[key] ?? null]));
}
