/** The entry point that is compiled with all bugs in it. */
export { loadScenario } from '../../src/run/load.ts';
export { Hunt } from '../../src/testing/hunt.ts';
