/** Reads the `size` section of a scenario. */

import { SERVICES } from '../../components/services/catalog.ts';
import type { SizeSection } from '../../scenario/schema/size.ts';
import { sizeSection } from '../../scenario/schema/size.ts';
import type { Run } from '../../scenario/variants.ts';

const parseSection = (size: unknown) => sizeSection(SERVICES.map(({ name }) => name)).parse(size);

/** Returns the choices and margins of the `size` section. `size.hardware` is neither. */
export function sizeSectionOf({ size }: Run['values']): SizeSection | null {
  if (size === undefined) return null;
  const { hardware, ...section } = parseSection(size);
  return hardware && Object.keys(section).length === 0 ? null : section;
}

/** Returns the names in `size.hardware`. */
export function openEntryNames({ size }: Run['values']): readonly string[] {
  return size === undefined ? [] : (parseSection(size).hardware ?? []);
}
