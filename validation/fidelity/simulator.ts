/**
 * The simulator that experiments run on. `npm run validate:fidelity` builds the package and uses
 * that, because it is faster than source that is compiled on load.
 */
import { built } from '../../scripts/shared/built.ts';

const isBuilt = process.env['npm_lifecycle_event'] === 'fidelity';

export const { formatProblem, loadScenario, simulate }: typeof import('../../src/index.ts') =
  await (isBuilt ? built('lib/index.js') : import('../../src/index.ts'));
