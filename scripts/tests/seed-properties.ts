/** Seeds the properties that name no seed, for which fast-check would read the clock. */
import * as fc from 'fast-check';
import { lawSeed } from '../shared/seeds.ts';

fc.configureGlobal({ seed: lawSeed(1) });
