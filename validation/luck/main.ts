/** Prints how often lucky and clear verdicts warn. Usage: node validation/luck/main.ts [DRAW] */
import { drawScenario, KINDS, runSeeds } from './draw.ts';
import { scoreLine, trialsOf } from './score.ts';

const draw = Number(process.argv[2] ?? 1);
const all = KINDS.flatMap((_, index) => {
  const drawn = drawScenario(draw, index);
  const trials = trialsOf(drawn, runSeeds(drawn));
  console.log(scoreLine(drawn.title, trials));
  return trials;
});

console.log();
for (const name of new Set(all.map(({ metric }) => metric)))
  console.log(
    scoreLine(
      name,
      all.filter(({ metric }) => metric === name),
    ),
  );
console.log(scoreLine('all', all));
