/**
 * `npm run check:planted` searches up to 200 schedules for each bug and prints what finds it and
 * when.
 * Arguments are bug names or prefixes. `--record` writes the findings into the patches.
 */
import { readBugs, record } from './bugs.ts';
import { PlantedBugs } from './planted.ts';

const MOST_SCHEDULES = 200;

const words = process.argv.slice(2);
const most = Number(/--most=(\d+)/.exec(words.join(' '))?.[1] ?? MOST_SCHEDULES);
const names = words.filter((word) => !word.startsWith('--'));
const planted = await PlantedBugs.of(readBugs());
const wanted = planted.bugs.filter(({ name }) => {
  return names.length === 0 || names.some((word) => name.startsWith(word));
});

const row = (...cells: string[]) => process.stdout.write(`| ${cells.join(' | ')} |\n`);
row('bug', 'what is wrong', 'found by', 'in schedule');
row('---', '---', '---', '--:');
let missed = 0;
for (const bug of wanted) {
  if (process.stderr.isTTY || words.includes('--why')) process.stderr.write(`${bug.name}\n`);
  let schedule = 0;
  let verdict = planted.attempt(bug, bug.cluster, schedule);
  while (!verdict && schedule + 1 < most) verdict = planted.attempt(bug, bug.cluster, ++schedule);
  row(bug.name, bug.story, verdict?.by ?? 'nobody', verdict ? `${schedule}` : `none of ${most}`);
  if (verdict && words.includes('--why')) process.stdout.write(`  ${verdict.why}\n`);
  if (verdict && words.includes('--record')) record(bug, { by: verdict.by, schedule });
  if (!verdict) missed++;
}
process.exitCode = missed > 0 ? 1 : 0;
