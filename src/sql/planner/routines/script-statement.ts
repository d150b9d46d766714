/** Plans a script's statement together with the routines that it calls or fires. */

import type { ParameterDraw } from '../../compile/parameters.ts';
import type { StatementPlans } from '../../compile/request.ts';
import type { Origin } from '../../compile/routines/model.ts';
import {
  type DoStmt,
  type FuncCall,
  findNodes,
  type Node,
  namesOf,
  nodeAs,
} from '../../parse/parser.ts';
import type { StatementSyntax } from '../../parse/statement.ts';
import { planStatement } from '../plan-statement.ts';
import { BodyBuilder } from './builder.ts';
import { effectsOf, statementBuilder } from './effects.ts';
import { EMPTY_PLAN } from './explain.ts';
import type { RoutinePlanner } from './planner.ts';
import { translatePlpgsql } from './plpgsql.ts';
import { type Argument, Scope } from './scope.ts';
import { callsIn } from './terms.ts';

const ARGUMENT: ParameterDraw = { source: { kind: 'uniform', low: 1, high: 1 }, isArgument: true };

/** Plans `request.statements[index]`. Returns null after recording an error in the session. */
export async function planWithRoutines(
  planner: RoutinePlanner,
  index: number,
  syntax: StatementSyntax,
): Promise<StatementPlans | null> {
  const { session, request, contents } = planner;
  const { sql, node, error } = syntax;
  const at = { kind: 'statement', index } as const;
  const origin: Origin = { subject: { kind: 'statement', name: '' }, at, offset: -1 };
  if (error !== null && /^(call|do)\b/i.test(sql)) {
    session.error(at, error.offset, { ...error, detail: null, hint: null });
    return null;
  }
  if (node && 'CallStmt' in node) return planCall(planner, index, node.CallStmt.funccall!, origin);
  if (node && 'DoStmt' in node) return planBlock(planner, node.DoStmt, origin);
  const tables = { ...contents, routineArguments: routineArguments(planner, node, origin) };
  const planned = await planStatement(session, request, index, tables, syntax);
  if (planned === null || node === undefined) return planned;
  const { rewritten, ...plans } = planned;
  const { effects, adapt } = await effectsOf(planner, {
    sql,
    node,
    plan: plans.generic,
    rewritten,
    isScriptStatement: true,
    arguments: argumentsOf(planner, index, plans.parameters),
    depth: 0,
    origin,
  });
  const generic = adapt(plans.generic);
  return { ...plans, generic, custom: plans.custom.map(adapt), ...(effects && { effects }) };
}

/** The numbers of the parameters that are passed to user-defined functions. */
function routineArguments(planner: RoutinePlanner, node: Node | undefined, origin: Origin) {
  const calls = callsIn(node).filter((call) => planner.resolve(call, false, origin));
  return new Set(findNodes(calls, 'ParamRef').map(({ number }) => number!));
}

function argumentsOf(
  { request }: RoutinePlanner,
  index: number,
  draws: readonly ParameterDraw[] | undefined,
): Argument[] {
  const { types, samples } = request.statements[index]!;
  return (draws ?? types).map((_, place) => {
    const draw = draws?.[place];
    const isKnown = draw === undefined || (draw.source.kind === 'script' && !draw.type);
    const sample = Number(samples[0]?.[place] ?? Number.NaN);
    return { isKnown, ...(isKnown && Number.isFinite(sample) && { sample }) };
  });
}

async function planCall(
  planner: RoutinePlanner,
  index: number,
  call: FuncCall,
  origin: Origin,
): Promise<StatementPlans | null> {
  const { types, open = 0 } = planner.request.statements[index]!;
  if (planner.resolve(call, true, origin) === undefined) {
    planner.session.error(origin.at, -1, {
      message: `procedure ${namesOf(call.funcname).join('.')} does not exist with these arguments`,
      detail: null,
      hint: 'Define it in workload.schema. To call a function, use SELECT.',
    });
    return null;
  }
  const draws = types.map(
    (_, i): ParameterDraw => (i < open ? ARGUMENT : { source: { kind: 'script' } }),
  );
  if (open > 0) {
    const message = 'the arguments are drawn from the columns that they meet in the procedure';
    planner.session.warnOfGuess(origin.at, origin.offset, message);
  }
  const given = argumentsOf(planner, index, draws);
  const builder = statementBuilder(planner, { arguments: given, depth: 0, origin });
  await builder.procedure(call);
  return { ...withoutPlan(builder), ...(open > 0 && { parameters: draws }) };
}

async function planBlock(planner: RoutinePlanner, block: DoStmt, own: Origin) {
  const option = (name: string) =>
    nodeAs(findNodes(block, 'DefElem').find(({ defname }) => defname === name)?.arg, 'String')
      ?.sval;
  const [source = '', language = 'plpgsql'] = [option('as'), option('language')];
  const subject = { kind: 'DO block', name: '' } as const;
  const builder = new BodyBuilder(planner, new Scope(0), { ...own, subject });
  if (language === 'plpgsql') {
    const signature = { source, parameters: [], returnsSet: false, returnsVoid: true };
    await translatePlpgsql(builder, signature, planner.lineLocator(builder, source), undefined);
  } else
    builder.warn(`is written in ${language}; what it reads and writes is not simulated`, 'work');
  return withoutPlan(builder);
}

function withoutPlan(builder: BodyBuilder): StatementPlans {
  const effects = { before: builder.finish(), after: [], triggers: [] };
  return { generic: EMPTY_PLAN, custom: [], effects };
}
