/** The entry point that is compiled with all bugs in it. */
export { loadScenario } from '../../src/scenario/load.ts';
export { Hunt } from '../../src/testing/hunt.ts';
