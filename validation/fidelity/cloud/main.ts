/**
 * `node validation/fidelity/cloud/main.ts [fitted | held-out | POINT]... [--set PATH=VALUE]...`:
 * prints the simulated and the published throughput of cloud points; by default, the fitted ones.
 * `--waits` adds each point's main wait events, and `--scenario` prints the scenarios instead.
 * Do not look at the held-out half while choosing constants.
 */
import { parseArgs } from 'node:util';
import { CLOUD_POINTS } from './points.ts';
import { replay, scenarioOf } from './replay.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    set: { type: 'string', multiple: true },
    waits: { type: 'boolean' },
    scenario: { type: 'boolean' },
  },
});

const chosen = (positionals.length > 0 ? positionals : ['fitted']).flatMap((word) => {
  const points = CLOUD_POINTS.filter(({ name, half }) => name === word || half === word);
  if (points.length > 0) return points;
  const names = CLOUD_POINTS.map(({ name, half }) => `  ${name} (${half})`);
  console.error(`unknown point "${word}"; give fitted, held-out or one of:\n${names.join('\n')}`);
  return process.exit(2);
});

for (const point of chosen) {
  if (values.scenario) {
    console.log(JSON.stringify(scenarioOf(point), null, 1));
    continue;
  }
  const { metrics } = (await replay(point, values.set)).result;
  const tps = metrics['throughput.tps'] ?? 0;
  const cpu = Math.round(100 * (metrics['servers.pg1.cpu.utilization'] ?? 0));
  console.log(
    `${point.name.padEnd(26)} simulated ${tps.toFixed(0).padStart(8)}  published ` +
      `${String(point.tps).padStart(8)}  ratio ${(tps / point.tps).toFixed(2)}  CPU ${cpu}%`,
  );
  if (!values.waits) continue;
  const waits = Object.entries(metrics).filter(([name, value]) => /^waits?\./.test(name) && value);
  for (const [name, value] of waits.sort((a, b) => b[1]! - a[1]!).slice(0, 6)) {
    console.log(`    ${name} ${value!.toPrecision(3)}`);
  }
}
