import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import type { Bug } from './bugs.ts';
import type * as Program from './program.ts';
import { placeOf, SWITCH, withSwitches } from './switches.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const SWITCH_MODULE = 'planted-switch';

/** Puts the bugs into their files, and the switch into a module that these import. */
function planting(bugs: readonly Bug[]): Plugin {
  const paths = new Set(bugs.map(({ path }) => ROOT + path));
  return {
    name: 'planting',
    setup(compiler) {
      compiler.onResolve({ filter: new RegExp(`^${SWITCH_MODULE}$`) }, () => {
        return { path: SWITCH_MODULE, namespace: SWITCH_MODULE };
      });
      compiler.onLoad({ filter: /./, namespace: SWITCH_MODULE }, () => {
        const plant = `export const plant = (bug) => { ${SWITCH} = bug; };`;
        return { contents: `export let ${SWITCH} = -1; ${plant}`, loader: 'js' };
      });
      compiler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (!paths.has(path)) return undefined;
        const numbered = [...bugs.entries()].filter(([, bug]) => ROOT + bug.path === path);
        const text = withSwitches(readFileSync(path, 'utf8'), new Map(numbered));
        const head = `import { ${SWITCH} } from '${SWITCH_MODULE}';`;
        return { contents: `${head} ${text}`, loader: 'ts' };
      });
    },
  };
}

interface Planted {
  readonly program: typeof Program;
  /** Activates the bug with this index; -1 activates none. */
  plant(bug: number): void;
}

/** The simulator with all bugs compiled in and none active. */
async function compile(bugs: readonly Bug[]): Promise<Planted> {
  const program = `${ROOT}scripts/planted/program.ts`;
  const plant = `export { plant } from '${SWITCH_MODULE}';`;
  const contents = `export * as program from '${program}'; ${plant}`;
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: ROOT },
    ...{ bundle: true, write: false, format: 'cjs', platform: 'node', target: 'node26' },
    ...{ plugins: [planting(bugs)], logLevel: 'silent' },
  });
  const exported = { exports: {} };
  const run = new Function('require', 'module', outputFiles[0]!.text);
  run(createRequire(import.meta.url), exported);
  return exported.exports as Planted;
}

/** A schedule's outcome: the violated check, or null. */
export type Verdict = { readonly by: string; readonly why: string } | null;

/** The patched source line has changed, so the bug's patch needs updating. */
function requireLine(bug: Bug): void {
  const lines = readFileSync(ROOT + bug.path, 'utf8').split('\n');
  if (placeOf(lines, bug) >= 0) return;
  throw new Error(`scripts/planted/bugs/${bug.name}.patch: ${bug.path} has no such line any more`);
}

interface Ground {
  readonly hunt: Program.Hunt;
  /** Faults that every schedule includes, besides those drawn at random. */
  readonly faults: ReturnType<Program.Hunt['trial']>['faults'];
}

/** Clusters whose schedules can be tried with and without bugs. */
export class PlantedBugs {
  readonly bugs: readonly Bug[];
  private readonly planted: Planted;
  private readonly grounds = new Map<string, Ground>();

  private constructor(bugs: readonly Bug[], planted: Planted) {
    this.bugs = bugs;
    this.planted = planted;
  }

  static async of(bugs: readonly Bug[]): Promise<PlantedBugs> {
    return new PlantedBugs(bugs, await compile(bugs));
  }

  /** Tries a schedule of a cluster with a bug, or with none. */
  attempt(bug: Bug | null, cluster: string, schedule: number): Verdict {
    if (bug !== null) requireLine(bug);
    const { hunt, faults } = this.groundOf(cluster);
    const trial = { ...hunt.plan(schedule), faults };
    this.planted.plant(bug === null ? -1 : this.bugs.indexOf(bug));
    try {
      const { violation } = hunt.subject.attempt(trial);
      return violation && { by: violation.invariant, why: `${violation.who}: ${violation.why}` };
    } catch (thrown) {
      return { by: 'assertion', why: (thrown as Error).message };
    } finally {
      this.planted.plant(-1);
    }
  }

  private groundOf(cluster: string): Ground {
    const known = this.grounds.get(cluster);
    if (known) return known;
    const { Hunt, loadScenario } = this.planted.program;
    const file = `${ROOT}scripts/planted/clusters/${cluster}.yaml`;
    const loaded = loadScenario(readFileSync(file, 'utf8'), { file });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
    const [run] = loaded.runs;
    const ground = { hunt: new Hunt(run!), faults: run!.values['faults'] as Ground['faults'] };
    this.grounds.set(cluster, ground);
    return ground;
  }
}
