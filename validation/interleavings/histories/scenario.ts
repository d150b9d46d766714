/** Stages a history as a scenario with `steps`. */
import type { Step } from '../interleaving.ts';
import type { ScenarioStep, Staging } from '../transcripts/scenario.ts';
import { OPERATOR, type Script } from '../transcripts/transcript.ts';
import { findServerName, normalizeEndings, parseOperation, SETTINGS } from './history.ts';

/** Long enough for a server to start and for its standbys to reconnect. */
const SETTLE = 'wait: 12s';

export function stageHistory({ steps }: Script): Staging {
  const sessions = new Set(steps.map(({ session }) => session));
  sessions.delete(OPERATOR);
  const places = [...sessions].map((name) => `${name}: ${findServerName(name)}`);
  return {
    header: [
      `postgresql: ${JSON.stringify(SETTINGS)}`,
      'servers: { pg1: {}, pg2: { standby_of: pg1 }, pg3: { standby_of: pg1 } }',
      `sessions: { ${places.join(', ')} }`,
    ],
    steps: steps.flatMap(stageStep),
    normalize: normalizeEndings,
  };
}

function stageStep({ session, sql }: Step, index: number): ScenarioStep[] {
  const yaml = session === OPERATOR ? writeOperation(sql) : `${session}: ${sql}`;
  const drawn = { yaml, index, isDrawn: true };
  const mayReconnect = session === OPERATOR || /pg_reload_conf|pg_wal_replay_resume/.test(sql);
  return mayReconnect ? [drawn, { yaml: SETTLE, index, isDrawn: false }] : [drawn];
}

function writeOperation(text: string): string {
  const [verb, target, upstream] = parseOperation(text);
  if (upstream === undefined) return `${verb}: ${target}`;
  return `${verb}: { target: ${target}, ${verb === 'follow' ? 'upstream' : 'from'}: ${upstream} }`;
}
