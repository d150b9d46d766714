/**
 * Chooses the length and the start of an imported scenario's run. After a checkpoint, the first
 * change of each page logs a full-page image, so the WAL volume is the server's only if the run
 * covers the same part of the checkpoint cycle as the measurement.
 */
import { PAGE_BYTES } from '../hardware/sizes.ts';
import type { SettingValue } from '../postgres/guc/settings.ts';
import type { Draft } from './draft.ts';
import type { Notes } from './notes.ts';
import type { Activity } from './workload.ts';

type Settings = ReadonlyMap<string, SettingValue>;

export interface Pace {
  /** The measured period; null if it is unknown. */
  readonly seconds: number | null;
  /** Transactions and statements per second. */
  readonly rate: number;
  readonly statementRate: number;
}

const USUAL_SECONDS = 60;
/** Keeps a run within about a minute of real time. */
const MAX_STATEMENTS_PER_RUN = 1_000_000;
const MIN_TRANSACTIONS_PER_RUN = 200;

function checkpointSeconds(settings: Settings): number {
  return Number(settings.get('checkpoint_timeout') ?? 300e9) / 1e9;
}

/** Returns `measured.checkpoint_timeout`, unless it is unknown or does not change the WAL. */
export function measuredCheckpoints(
  draft: Draft,
  settings: Settings,
): { checkpoint_timeout?: string } {
  if (draft.settings.size === 0 || settings.get('full_page_writes') === false) return {};
  return { checkpoint_timeout: `${checkpointSeconds(settings)}s` };
}

export function setRunLength(draft: Draft, settings: Settings, pace: Pace, notes: Notes): void {
  const { seconds, rate, statementRate } = pace;
  const { activity } = draft.workload;
  const interval = checkpointSeconds(settings);
  const age = seconds === null ? null : checkpointAge(activity!, interval);
  const isOneCycle = seconds !== null && seconds < interval && (age ?? 0) >= 0;
  const wanted = isOneCycle ? seconds : USUAL_SECONDS;
  const enough = Math.min(3600, Math.max(wanted, MIN_TRANSACTIONS_PER_RUN / rate));
  const affordable = MAX_STATEMENTS_PER_RUN / statementRate;
  const duration = Math.max(2, Math.round(Math.min(enough, affordable)));
  const isShort = duration < 0.9 * wanted;
  const isPeriod = isOneCycle && !isShort && enough === wanted;
  draft.set(['duration'], `${duration}s`, isPeriod ? 'as long as the measured period' : '');
  draft.set(['warmup'], '0s');
  if (seconds === null) return;
  if (!isOneCycle) {
    draft.set(
      ['start', 'steady'],
      true,
      'start as if the server had run this load through several checkpoints',
    );
  } else if (duration < interval && hasFewImages(activity!, settings)) {
    const text = 'the server logged few full-page images';
    draft.set(['start', 'full_page_images'], 'logged', `${text}; a checkpoint would add more`);
    notes.guessed(
      '',
      `${text}, so the run logs none; remove start.full_page_images to add them`,
      'full-page-images',
      ['start', 'full_page_images'],
    );
  } else if (age) {
    draft.set(
      ['start', 'since_checkpoint'],
      `${age}s`,
      'the age of the last checkpoint when measuring began',
    );
  } else if (isShort) {
    const effect = 'so full-page images make the WAL volume too high';
    const fix = `set duration: ${Math.round(wanted)}s`;
    notes.guessed('', `the run lasts only ${duration} s, ${effect}; ${fix}`, 'run-length', [
      'duration',
    ]);
  }
}

/**
 * The seconds from the start of a checkpoint to that of the period: negative if one began within
 * the period, and null if unknown. The server reports a checkpoint only once it has ended.
 */
function checkpointAge({ sinceCheckpoint, seconds }: Activity, interval: number): number | null {
  if (sinceCheckpoint === undefined) return null;
  const age = (sinceCheckpoint % interval) - seconds!;
  return Math.abs(age) <= Math.max(2, 0.05 * seconds!) ? 0 : Math.round(age);
}

/** Whether full-page images were under a tenth of the WAL, as long after a checkpoint. */
function hasFewImages({ statements }: Activity, settings: Settings): boolean {
  let bytes = 0;
  let images = 0;
  for (const { walBytes, fullPageImages } of statements) {
    if (walBytes === null || fullPageImages === null) return false;
    bytes += walBytes;
    images += fullPageImages;
  }
  return settings.get('full_page_writes') !== false && images * PAGE_BYTES < 0.1 * bytes;
}
