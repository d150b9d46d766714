/** Writes the options of a comparison as a scenario, for `--save-question`. */

import { withoutPasswords } from '../../import/secrets.ts';
import { commented } from '../../report/designs/scenario-text.ts';
import type { Inputs } from '../../studies/designs/inputs/inputs.ts';
import { questionFile } from '../../studies/designs/inputs/question-file.ts';
import type { DesignsOptions } from '../commands/compare-options.ts';
import { ScenarioSaver } from '../scenario-saver.ts';

const KIND = {
  header: '# Written by `pgherd compare --save-question`',
  description: 'a saved question',
};

/** Writes the file if the options ask for it. Returns an error message, or null. */
export function saveQuestion(inputs: Inputs, options: DesignsOptions): string | null {
  const { saveQuestion: path, designs, slo, seed, set, backups, availability } = options;
  if (path === undefined) return null;
  const values = questionFile(options, inputs, {
    designs: designs?.length ? designs : undefined,
    slo,
    seed,
    set: set?.map(withoutPasswords),
    ...(backups === false && { backups }),
    ...(availability === false && { availability }),
  });
  const defaults = [
    ...(inputs.workload === undefined ? ['`builtin`'] : []),
    ...(inputs.load === undefined && inputs.cpu === undefined ? ['`rate`'] : []),
    ...(inputs.data === undefined ? ['`data`'] : []),
  ];
  const comments =
    defaults.length > 0 ? { workload: `Not given, and so assumed: ${defaults.join(', ')}.` } : {};
  const text = `${KIND.header}. Run \`pgherd compare\` on it.\n${commented(values, comments)}`;
  return new ScenarioSaver(KIND, options).save([[path, text]]);
}
