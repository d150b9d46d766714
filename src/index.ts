/**
 * The public API: loads a scenario from text or from an object, and simulates it.
 *
 *     const loaded = loadScenario(text);
 *     if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
 *     for (const run of loaded.runs) console.log(simulate(run, { seed: 1 }));
 *
 * This entry point imports no Node modules, so it also runs in a web worker.
 */
export type {
  Agent,
  AgentDuration,
  AgentScript,
  AgentScripts,
  AgentStep,
  ProbedServer,
} from './ha/agents/agent.ts';
export { AgentError } from './ha/agents/agent-error.ts';
export type { ErrorRange } from './measure/error-ranges.ts';
export type { Estimation, EstimationWindow, Origin } from './measure/estimation.ts';
export type { Match } from './measure/match.ts';
export type {
  BillItem,
  ClaimResult,
  ComparisonResult,
  Confidence,
  FigureRange,
  LostCommit,
  Ranges,
  RunCost,
  RunEvent,
  RunResult,
  VariantSummary,
  Verdict,
} from './measure/result.ts';
export type { SeriesPoints } from './measure/series/series.ts';
export {
  type Estimate,
  estimate,
  type Interval,
  pairedDifference,
  poissonInterval,
  wilsonInterval,
} from './measure/statistics/estimates.ts';
export type { MetricInterval, Precision } from './measure/statistics/precision.ts';
export { summarize } from './measure/statistics/summary.ts';
export type { StepRecord, TranscriptEntry } from './measure/transcript.ts';
export type { Warning } from './measure/warnings.ts';
export { renderJson, renderSizing, renderText } from './report/migration/results.ts';
export type { Report } from './report/report.ts';
export { colourStyle, plainStyle, type Style } from './report/terminal/style.ts';
export { assumptionsOf } from './run/assumptions.ts';
export {
  formatProblem,
  type Loaded,
  type LoadOptions,
  loadScenario,
  type Problem,
  type Run,
  type Scenario,
  scenarioJsonSchema,
} from './run/index.ts';
export { metricOf } from './run/metric-of.ts';
export { simulate } from './run/simulate.ts';
export type { Assumption, AssumptionCode, Topic } from './scenario/assumptions/catalog.ts';
export type { ScenarioObject } from './scenario/document/object.ts';
export type { MetricName } from './scenario/exact-types.ts';
export type { ScenarioWarning } from './scenario/problem.ts';
export type { PlanAnswer, Planned, PlanRequest } from './sql/compile/request.ts';
export { type CapacityResult, findCapacity } from './studies/capacity/capacity.ts';
export type { CapacityReport, Probe, VariantCapacity } from './studies/capacity/result.ts';
export type { CapacityOptions } from './studies/capacity/search.ts';
export { type Application, applicationScenario } from './studies/designs/application.ts';
export { compareDesigns } from './studies/designs/comparison/compare.ts';
export type { DesignOptions } from './studies/designs/options.ts';
export type { ComparedDesign, DesignComparison } from './studies/designs/result.ts';
export { type DrillOptions, drill, UnknownFailure } from './studies/drill/drill.ts';
export type { Drill, TriedRemedy } from './studies/drill/result.ts';
export type { DrilledFailure, Year } from './studies/failover/result.ts';
export { type FastOptions, simulateFast } from './studies/fast/simulate-fast.ts';
export { localSimulator } from './studies/local-simulator.ts';
export type { Simulator } from './studies/simulator.ts';
export { CannotStudy } from './studies/simulator.ts';
export type { Recommendation, SizedCandidate, Sizing } from './studies/size/result.ts';
export { findSize, type SizeOptions } from './studies/size/size.ts';
export { bottleneck, type Resource, utilizations } from './studies/verdicts/utilization.ts';
