/** Loads scenarios with all components: text becomes runnable scenarios or a list of problems. */

export { FAULT_NAMES } from '../components/faults/catalog.ts';
export { scenarioSchema } from '../components/language.ts';
export type { FaultStart, FaultTarget, Stretch } from '../faults/fault.ts';
export type { Fault, FaultKind } from '../scenario/catalog-types.ts';
export {
  type Comparison,
  type Evaluation,
  type Expression,
  evaluate,
  type Metrics,
  metricsOf,
  parseComparison,
} from '../scenario/checks/expression.ts';
export { knownMetric } from '../scenario/checks/metric-names.ts';
export { applyOptions, applySet, type ChangedDocument } from '../scenario/document/changes.ts';
export type { ScenarioDocument } from '../scenario/document/document.ts';
export { constantDuration, type DurationSpec, toDistribution } from '../scenario/duration-spec.ts';
export type * from '../scenario/model.ts';
export { naturalCompare, naturalEntries } from '../scenario/natural-order.ts';
export { formatProblem, type Problem } from '../scenario/problem.ts';
export type { FileText, MetricVerdict, ResolveOptions } from '../scenario/resolve/context.ts';
export { pathKey, pathOf } from '../scenario/resolve/network.ts';
export { explainedStatements } from '../scenario/resolve/workload/plans.ts';
export { starterScenario } from '../scenario/starter.ts';
export type { Run } from '../scenario/variants.ts';
export type * from '../scenario/workload-model.ts';
export { analyzeTransaction } from './analyze.ts';
export { scenarioJsonSchema } from './json-schema.ts';
export { type Loaded, type LoadOptions, loadDocument, loadScenario } from './load.ts';
