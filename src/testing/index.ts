/** `pgherd/testing`: test a topology with fast-check. See README.md in this folder. */
import '../components/language.ts'; // declares the components' fields of `Scenario`

export {
  arbitraryFaults,
  arbitraryScenario,
  arbitrarySettings,
  arbitraryTopology,
  arbitraryWorkload,
} from './arbitraries.ts';
export type { Hunt } from './hunt.ts';
export { always, eventually, invariants, type Property, scenarioUnderTest } from './promises.ts';
