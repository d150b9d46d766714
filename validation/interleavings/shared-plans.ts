/** Plans the statements of many scenarios together, since each request takes about a second. */
import { loadScenario } from '../../src/index.ts';
import type { PlanAnswer, Planned, PlanRequest } from '../../src/sql/compile/request.ts';
import { Plans, usualSources } from '../../src/sql/planner/plans.ts';

type Replans = NonNullable<PlanAnswer['replans']>;

export class SharedPlans {
  private readonly plans = new Plans(usualSources(), new Map());
  /** One request for all those that differ only in their statements. */
  private readonly merged = new Map<string, PlanRequest>();

  async planScenarios(scenarios: readonly string[]): Promise<void> {
    for (const scenario of scenarios) loadScenario(scenario, { plans: this.addRequest });
    for (const request of this.merged.values()) this.plans.lookUp(request);
    if (this.plans.areMissing) await this.plans.make();
  }

  readonly lookUp = (request: PlanRequest): Planned | undefined => {
    const merged = this.merged.get(describeSetup(request))!;
    const planned = this.plans.lookUp(merged);
    if (!planned?.ok) return planned;
    const indexes = request.statements.map(({ sql }) => findStatement(merged, sql));
    const statements = indexes.map((index) => planned.answer.statements[index]!);
    const replans = planned.answer.replans && selectReplans(planned.answer.replans, indexes);
    return { ok: true, answer: { ...planned.answer, statements, replans, warnings: [] } };
  };

  private readonly addRequest = (request: PlanRequest): undefined => {
    const setup = describeSetup(request);
    const known = this.merged.get(setup) ?? request;
    const added = request.statements.filter(({ sql }) => findStatement(known, sql) < 0);
    this.merged.set(setup, { ...known, statements: [...known.statements, ...added] });
  };
}

function describeSetup(request: PlanRequest): string {
  return JSON.stringify({ ...request, statements: [] });
}

function findStatement({ statements }: PlanRequest, sql: string): number {
  return statements.findIndex((statement) => statement.sql === sql);
}

/** Keeps the later plans of the statements with these indexes, and renumbers them. */
function selectReplans(replans: Replans, indexes: readonly number[]): Replans {
  const statements = replans.statements
    .map((each) => ({ ...each, statement: indexes.indexOf(each.statement) }))
    .filter(({ statement }) => statement >= 0);
  return { ...replans, statements };
}
