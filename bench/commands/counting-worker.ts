/** The entry point of the threads of `counting-main.ts`. */
import { built } from '../../scripts/shared/built.ts';
import { startCounting } from './counters.ts';

await startCounting();
await built('workers/worker.js');
