/** The pictures in `docs/images`. */
import { failoverAnimation } from './animation.ts';
import * as player from './player.ts';
import * as reports from './reports.ts';
import type { Picture } from './studio.ts';

const PLAYER_PICTURES: Readonly<Record<string, Picture>> = {
  'failover.gif': failoverAnimation,
  'recovery-conflict.png': player.recoveryConflict,
  'player-lesson.png': player.question,
  'player-reveal.png': player.answer,
  'player.png': player.faultMenu,
  'patroni-cluster.png': player.patroniCluster,
  'full-pool.png': player.fullPool,
  'fan-out.png': player.fanOut,
};

const REPORT_PICTURES: Readonly<Record<string, Picture>> = {
  'report.png': reports.runReport,
  'replay-lag.png': reports.replayLag,
  'capacity.png': reports.capacityCurve,
  'designs.png': reports.designs,
};

export const PICTURES = { ...PLAYER_PICTURES, ...REPORT_PICTURES };

/** The guide whose example files a picture shows. */
export const EXAMPLES: Readonly<Record<string, string>> = {
  'patroni-cluster.png': 'failover',
  'full-pool.png': 'routing',
  'capacity.png': 'sizing',
};
