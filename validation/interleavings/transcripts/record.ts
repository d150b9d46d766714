/** Records the answer to every statement of a script on real servers. */
import { REPLAY, type Step, usesStandby } from '../interleaving.ts';
import { recordUsualOutcome } from '../races.ts';
import { RealCluster } from '../real-cluster.ts';
import { RECOVERY_CONFLICT } from '../real-session.ts';
import { type Ending, formatAnswer, OPERATOR, type Script, type Transcript } from './transcript.ts';

/** A recording mostly waits, so several clusters share a long list of scripts. */
const MOST_CLUSTERS = 3;
const SCRIPTS_PER_CLUSTER = 100;

export async function recordScripts(scripts: readonly Script[]): Promise<Transcript[]> {
  const transcripts: Transcript[] = [];
  const queue = scripts.entries();

  async function recordQueue(cluster: RealCluster): Promise<void> {
    await cluster.primary.execute('CREATE TABLE flushes (n int)');
    for (const [index, script] of queue) {
      transcripts[index] = await recordUsualOutcome(() => runScript(cluster, script));
    }
    cluster.stop();
  }

  const count = Math.min(MOST_CLUSTERS, scripts.length / SCRIPTS_PER_CLUSTER);
  const clusters: RealCluster[] = [];
  while (clusters.length < count) clusters.push(await RealCluster.start());
  await Promise.all(clusters.map(recordQueue));
  return transcripts;
}

async function runScript(cluster: RealCluster, script: Script): Promise<Transcript> {
  await cluster.connectSessions(script.steps);
  await cluster.primary.execute('DROP TABLE IF EXISTS child, t');
  if (usesStandby(script)) await cluster.vacuumCatalogs();
  const steps: Step[] = [];
  const results: Ending[] = [];
  for (const step of cluster.orderSteps(script.steps)) {
    const index = steps.push(step) - 1;
    if (step.session === OPERATOR) {
      await (step.sql === 'promote' ? cluster.promoteStandby() : cluster.disconnectStandby());
      results[index] = { endedAt: index, answer: '' };
    } else {
      cluster.sessions.get(step.session)!.ask(step.sql, (answer) => {
        results[index] = { endedAt: steps.length - 1, answer: formatAnswer(step.sql, answer) };
      });
    }
    await cluster.awaitSessions();
    if (usesStandby(script)) await cluster.awaitReplay();
  }
  // Resumed replay can overtake and cancel the very statement that resumed it.
  const wasOvertaken = steps.some(
    ({ session }, index) =>
      session === REPLAY && results[index]!.answer.startsWith(RECOVERY_CONFLICT),
  );
  return wasOvertaken ? runScript(cluster, script) : { name: script.name, steps, results };
}
