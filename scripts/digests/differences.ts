/** Compares the digests that two builds give for the bundled scenarios. */

export interface RunDigest {
  readonly digest: string;
  /** Whether the run was shortened. */
  readonly isCut: boolean;
}

/** By the name of the scenario and of its variant. */
export type Digests = Record<string, RunDigest>;

/** Returns a line for each run that differs, or that only one build has. */
export function differences(here: Digests, there: Digests, commit: string): string[] {
  return Object.keys({ ...here, ...there }).flatMap((run) => {
    const [own, other] = [here, there].map((digests) => digests[run]?.digest ?? 'no such run');
    return own === other ? [] : [`${run}: ${own} here, ${other} at ${commit}`];
  });
}
