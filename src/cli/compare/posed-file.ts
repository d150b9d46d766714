/** Lets the question of a comparison change the run of a file. */

import { impliedBy } from '../../scenario/document/changes.ts';
import type { Run } from '../../scenario/variants.ts';
import { builtInGroupsOf } from '../../studies/designs/inputs/built-in-file.ts';
import type { Checked, Inputs } from '../../studies/designs/inputs/inputs.ts';
import {
  type FileContext,
  type PosedFile,
  poseFile,
} from '../../studies/designs/inputs/scenario-inputs.ts';
import { CannotStudy, type Changes } from '../../studies/simulator.ts';
import type { DesignsOptions } from '../commands/compare-options.ts';
import type { Io } from '../io.ts';
import type { Search } from '../search.ts';
import { hasTopology, requestOf } from './own-topology.ts';
import type { Naming } from './question.ts';

interface Question {
  readonly inputs: Inputs;
  readonly options: DesignsOptions;
  readonly naming: Naming;
  readonly io: Io;
}

/** Returns the run of a search, whose file was loaded with the changes in `set`. */
export function contextOf(
  search: Search,
  set: readonly string[],
  { options: { designs, slo }, io }: Question,
): FileContext {
  const { run, seed } = requestOf(search);
  const reload = async (changes: Changes): Promise<Run> => {
    // The question has been applied, and a saved design must not ask it again.
    const all = {
      ...changes,
      ...(slo && { slo }),
      ...('compare' in run.written && { compare: null }),
    };
    if (Object.keys(changes).length === 0 && !('compare' in run.written)) return run;
    const servers =
      'servers' in run.written || 'design' in run.written ? {} : { servers: { pg1: {} } };
    const added = Object.entries({ ...all, ...servers }).map(([path, to]) =>
      impliedBy('--compare', `${path}=${JSON.stringify(to)}`),
    );
    const loaded = await io.model.load(search.source, [...set, ...added]);
    if (!loaded.ok) throw new CannotStudy(loaded.problems);
    const found = loaded.scenario.runs.find(({ variant }) => variant === run.variant)?.run;
    if (found === undefined) throw new Error('a file keeps its variants');
    return found;
  };
  return { run, seed, simulator: search.simulator, designs, reload };
}

/** Refuses the inputs that a file cannot take, and applies the rest. Throws `CannotStudy`. */
export async function poseOn(
  first: FileContext,
  { inputs, options, naming }: Question,
): Promise<Checked<PosedFile>> {
  if (inputs.cpu !== undefined && inputs.server === undefined && !hasTopology(first.run)) {
    const why = `describes today's server; add ${naming.nameOf('server')}, such as db.r6g.xlarge`;
    return { ok: false, problems: { cpu: why } };
  }
  const hasSessions = builtInGroupsOf(first.run).every(([, group]) => 'count' in group);
  if (inputs.connections !== undefined && options.asWritten && hasSessions)
    return { ok: false, problems: { connections: 'follows from the `count` of the clients' } };
  return poseFile(inputs, first);
}

export function withRun(search: Search, run: Run): Search {
  return { ...search, requests: [{ ...requestOf(search), run }] };
}
