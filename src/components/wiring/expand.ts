/** Expands a scenario's `design` into the sections that it stands for. */

import { type Expansion, isMap } from '../../scenario/expand/expansion.ts';
import { listed, type Path, pathText } from '../../scenario/problem.ts';
import { adjust, withoutAdjustments } from './adjustments.ts';
import { applyDesign } from './apply.ts';
import { withDesignAssumptions } from './assumptions.ts';
import { parseDesign, RULES } from './catalog.ts';
import { keepLostValues } from './lost-values.ts';
import { CannotWire } from './rules.ts';
import { copyOf, mapAt, type Values, valueAt } from './values.ts';
import { readWritten, type Written } from './written.ts';

const AT = ['design'];

export function expandDesign(expansion: Expansion): void {
  const given = expansion.get(AT);
  if (typeof given !== 'string' || expansion.problems.length > 0) return;
  const malformed = firstMalformed(expansion.value);
  try {
    if (malformed) expansion.problem(malformed, 'must be a map');
    else expand(expansion, given);
  } catch (thrown) {
    if (!(thrown instanceof CannotWire)) throw thrown;
    expansion.problem(AT, thrown.message);
  }
}

function expand(expansion: Expansion, given: string): void {
  const inFile = expansion.written['design'];
  const isAdded = given.startsWith('+') && typeof inFile === 'string' && expansion.isChanged(AT);
  const parsed = parseDesign(isAdded ? inFile + given : given);
  if (!parsed.ok) throw new CannotWire(parsed.why);
  const written = readWritten(expansion, parsed, isAdded || !expansion.isChanged(AT));
  const values = withoutAdjustments(copyOf(written.values), written);
  for (const note of applyDesign(values, parsed)) expansion.warning('adjusted-value', AT, note);
  adjust(values, written);
  nameGuess(expansion, written, values);
  const lost = keepLostValues(values, written);
  // A variant or sweep point changes the design on purpose, and the base still has the file's keys.
  const isOnPurpose = !written.isFilesDesign && !expansion.isChangedByOption(AT);
  const named = isOnPurpose ? lost.filter((path) => expansion.isChanged(path)) : lost;
  warnOfLost(expansion, written, named);
  const origin = expansion.originAt(AT);
  const added = Object.keys(values).filter((key) => !(key in expansion.value));
  expansion.value = withDesignAssumptions(expansion.value, values, parsed);
  for (const key of added) expansion.setOrigin([key], (each) => origin({ ...each, path: AT }));
}

/** Says that servers which could stand by themselves were taken to adjust the design. */
function nameGuess(expansion: Expansion, written: Written, values: Values): void {
  if (!written.isGuessed || !written.isFilesDesign) return;
  const names = listed(Object.keys(mapAt(values, 'servers')));
  const why =
    `is taken to adjust the design, because of its names, so the servers are ${names}; to have ` +
    'only the servers that you wrote, remove `design`';
  expansion.warning('adjusted-value', ['servers'], why, { atKey: true });
}

/** Gives a replaced topology one warning with all that it has lost, and any other key its own. */
function warnOfLost(expansion: Expansion, written: Written, lost: readonly Path[]): void {
  const warn = (path: Path, why: string) =>
    expansion.omission('ignored-key', 'none', path, why, { atKey: true });
  if (lost.length === 0) return;
  if (written.topology === 'complete' && written.parts.design !== null) {
    const fix = 'to adjust a design, list in `servers` only the standbys that you add or change';
    warn(AT, `replaces ${lost.map(pathText).join(', ')}; ${fix}`);
    return;
  }
  const fix = 'to keep it, write the design out with `pgherd new --design`';
  for (const path of lost)
    warn(path, `is ignored: the design ${expansion.get(AT)} replaces it; ${fix}`);
}

/** Returns the first value that wiring takes for a map and that is something else. */
function firstMalformed(values: Readonly<Values>): Path | undefined {
  const lists = RULES.filter((each) => each.passesOn ?? each.hasHosts).map((r) => [r.section]);
  const named = [['servers'], ['hosts'], ['hardware'], ['workload', 'clients'], ...lists];
  const entries = named.flatMap((path) => {
    const section = valueAt(values, path);
    return isMap(section) ? Object.keys(section).map((name) => [...path, name]) : [];
  });
  const maps = [
    ...[['workload'], ['network'], ['network', 'zones'], ['postgresql'], ...named, ...entries],
    ...RULES.filter((each) => !each.mayBeOff).map(({ section }) => [section]),
    ...entries.filter(([section]) => section === 'servers').map((path) => [...path, 'postgresql']),
  ];
  return maps.find((path) => valueAt(values, path) !== undefined && !isMap(valueAt(values, path)));
}
