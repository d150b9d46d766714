/** Records histories on real servers, several at a time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Step } from '../interleaving.ts';
import {
  type Ending,
  formatAnswer,
  OPERATOR,
  type Script,
  type Transcript,
} from '../transcripts/transcript.ts';
import { normalizeEndings, parseOperation } from './history.ts';
import { LiveCluster } from './live-cluster.ts';
import { handOver, RealServer } from './real-server.ts';
import { createTemplate } from './template.ts';

const CLUSTERS = 4;

/** A history that cannot be recorded is reported, and makes the command fail in the end. */
export async function recordHistories(scripts: readonly Script[]): Promise<Transcript[]> {
  const folder = createFolder();
  const template = await createTemplate(join(folder, 'template'));
  const transcripts: Transcript[] = [];
  const queue = scripts.entries();

  async function recordQueue(): Promise<void> {
    for (const [index, script] of queue) {
      const cluster = new LiveCluster(join(folder, script.name));
      try {
        await cluster.start(template);
        transcripts[index] = await runHistory(cluster, script);
      } catch (error) {
        console.error(`${script.name} was not recorded. ${error}`);
        process.exitCode = 1;
      }
      await cluster.remove();
    }
  }

  await Promise.all(Array.from({ length: CLUSTERS }, recordQueue));
  return transcripts.filter(Boolean);
}

/** Creates a folder in memory. It and its servers go when the process ends. */
function createFolder(): string {
  const folder = mkdtempSync('/dev/shm/pgherd-histories-');
  handOver(folder);
  process.on('SIGINT', () => process.exit(130)).on('SIGTERM', () => process.exit(143));
  process.on('exit', () => {
    for (const server of RealServer.running) void server.abort();
    rmSync(folder, { recursive: true, maxRetries: 3 });
  });
  return folder;
}

async function runHistory(cluster: LiveCluster, script: Script): Promise<Transcript> {
  const steps: Step[] = [];
  const endings = new Map<Step, Ending>();
  for (const step of script.steps) {
    // A queued statement would race with whatever ends the wait before it.
    if (cluster.isBlocked(step.session)) continue;
    steps.push(step);
    const end = (answer: string): unknown =>
      endings.set(step, { endedAt: steps.length - 1, answer });
    if (step.session === OPERATOR) {
      await cluster.operate(parseOperation(step.sql));
      end('');
    } else {
      await cluster.ask(step, (answer) => end(formatAnswer(step.sql, answer)));
    }
  }

  const pending = { endedAt: steps.length, answer: formatAnswer('', {}) };
  const results = normalizeEndings(steps.map((step) => endings.get(step) ?? pending));
  return { name: script.name, steps, results };
}
