import type { Predefined } from '../../../sql/script/pgbench/variables.ts';
import type { ScriptProblem } from '../../../sql/script/problem.ts';
import { type Finding, type Path, pathText } from '../../problem.ts';
import { nearest } from '../../suggest.ts';
import type { TransactionSpec } from '../../workload-model.ts';

/** Maps a script's problems to their locations in the scenario. */
export function scriptFindings(path: Path, problems: readonly ScriptProblem[]): Finding[] {
  return problems.map(({ offset, token, why, candidates }) => {
    const what = `${pathText(path)}: ${token}`;
    return { path, why, what, offset, nearest: nearest(token, candidates) };
  });
}

/** Returns the predefined variables, from a resolved workload or from the file's section. */
export function predefinedOf(workload: {
  readonly pgbench?: { readonly scale?: number | undefined } | null | undefined;
  readonly variables?: Readonly<Record<string, number | boolean>> | undefined;
}): Predefined {
  const variables = Object.entries(workload.variables ?? {}).map(
    ([name, value]) => [name, Number.isSafeInteger(value) ? BigInt(value) : value] as const,
  );
  return { scale: workload.pgbench?.scale ?? 1, variables: new Map(variables) };
}

/** The scripts of a workload in the order in which their statements are planned. */
export function scriptsOf(transactions: ReadonlyMap<string, TransactionSpec>) {
  return [...transactions.values()].flatMap((each) =>
    each.kind === 'script' ? [{ name: each.name, text: each.script }] : [],
  );
}
