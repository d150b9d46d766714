import type { Planned, PlanRequest } from '../../workload/planner/request.ts';
import type { MetricScope } from '../metric-names.ts';
import { Findings, type Path } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';
import { nearest } from '../suggest.ts';

/** What the parts of the resolver share: the file's values and the list of what is wrong. */
export interface Context {
  readonly file: ScenarioFile;
  readonly findings: Findings;
  readonly options: ResolveOptions;
}

/** What the language cannot know by itself. */
export interface ResolveOptions {
  /** Whether a metric can exist in a scenario; without it the language's own list decides. */
  readonly knownMetric?: ((name: string, scope: MetricScope) => MetricVerdict) | undefined;
  /** Reads a file that the scenario names; without it a scenario cannot name files. */
  readonly readFile?: ((file: string) => FileText) | undefined;
  /** Reads a hardware profile that is a file; `readFile` by default. */
  readonly readProfile?: ((file: string) => ProfileText) | undefined;
  /** What Postgres answers about a schema; undefined: it has not been asked yet. */
  readonly plans?: ((request: PlanRequest) => Planned | undefined) | undefined;
}

export type ProfileText = FileText;

/** The text of a file and the path by which messages name it, or why it cannot be read. */
export type FileText =
  | { readonly ok: true; readonly text: string; readonly path?: string }
  | { readonly ok: false; readonly why: string };

/** Whether a metric exists, and the nearest one that does. */
export type MetricVerdict =
  | { readonly known: true }
  | { readonly known: false; readonly nearest?: string | undefined };

/** A context for one run of the resolver. */
export function contextOf(file: ScenarioFile, options: ResolveOptions): Context {
  return { file, findings: new Findings(), options };
}

/** The zones that a file names; without any there is one, which is called `a`. */
export function namedZones({ file }: Context): string[] {
  return Object.keys(file.network?.zones ?? {});
}

/** Where things are defined that a scenario can do without. */
const SECTION_OF: Readonly<Record<string, string>> = {
  'a zone': 'network.zones',
  'a host': 'hosts',
  'a hardware entry': 'hardware',
};

/** Complains of a name that nothing has; `kind` is a phrase such as `a zone`. */
export function unknownName(
  context: Context,
  path: Path,
  wrong: string,
  kind: string,
  names: Iterable<string>,
): void {
  const known = [...names];
  const listed = known.length <= 8 ? known.join(', ') : `${known.slice(0, 8).join(', ')}, ...`;
  const there =
    known.length === 0
      ? `: ${SECTION_OF[kind] ?? 'the scenario'} defines none`
      : `; expected one of ${listed}`;
  const why = `is not ${kind}${there}`;
  context.findings.problem(path, why, { nearest: nearest(wrong, known) });
}
