/**
 * The lab's process, which `../real-run.ts` starts in new namespaces. It reads a plan from standard
 * input and writes a report to standard output. When it exits, the kernel ends all that it started.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { json } from 'node:stream/consumers';
import { mountPrivateFolders, requireIsolation } from './isolation.ts';
import { measure } from './measure.ts';
import { LAB, type LabReport, type Plan } from './protocol.ts';

function filesIn(folder: string, prefix = ''): [string, string][] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.map((name) => [prefix + name, readFileSync(`${folder}/${name}`, 'utf8')]);
}

requireIsolation(process.argv.slice(2));
const plan = (await json(process.stdin)) as Plan;
mountPrivateFolders();
const result = await measure(plan).catch((error: Error) => ({ error: error.message }));
const collected = plan.hosts.flatMap(({ name, home }) => filesIn(`${home}/data/log`, `${name}.`));
const logs = Object.fromEntries([...filesIn(`${LAB}/logs`), ...collected]);
process.stdout.write(JSON.stringify({ result, logs } satisfies LabReport), () => process.exit());
