/** `npm run validate:theory` checks latencies, losses and failover times against theory. */
import { commitLatencyFigures } from './commit-latency.ts';
import { failoverTimeFigures } from './failover-time.ts';
import { figureTable } from './figure.ts';
import { lostCommitFigures } from './lost-commits.ts';

const SEEDS = 200;

const parts = [
  () => commitLatencyFigures(),
  () => lostCommitFigures(SEEDS),
  () => failoverTimeFigures(SEEDS),
];
for (const part of parts) process.stdout.write(`${figureTable(part())}\n`);
