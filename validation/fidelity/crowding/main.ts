/** `node validation/fidelity/crowding/main.ts` prints the tables of this folder's README. */
import { CURVES, pointOf, simulatedShare } from './curves.ts';
import { type Load, SESSIONS } from './load.ts';
import { MEASURED_HOST, measuredShare, modelOf } from './predict.ts';

const [fitted, usual] = [modelOf(MEASURED_HOST), modelOf()];
const SOURCES: Record<string, (load: Load) => number> = {
  'PostgreSQL 15': (load) => measuredShare(load, 15),
  'PostgreSQL 18': (load) => measuredShare(load, 18),
  'pgherd, fitted': fitted,
  'pgherd, default': usual,
};
const row = (...cells: readonly (string | number)[]): void =>
  console.log(`| ${cells.join(' | ')} |`);

for (const script of ['select-only', 'simple-update'] as const)
  for (const pooled of [false, true])
    for (const [name, shareOf] of Object.entries(SOURCES)) {
      const shares = SESSIONS.map((busy) => shareOf({ script, busy, idle: 0, pooled }).toFixed(2));
      row(script, pooled ? 'pooled' : 'direct', name, ...shares);
    }

console.log();
for (const curve of CURVES) {
  const { benchmark, machine } = pointOf(curve);
  const shares = [curve.many[1] / curve.few[1], await simulatedShare(curve)];
  const clients = `${curve.few[0]} to ${curve.many[0]}`;
  row(benchmark.publisher, String(machine), clients, ...shares.map((each) => each.toFixed(2)));
}
