import type { RunResult } from '../../measure/result.ts';
import { SIGNS, type Standing, standingOf } from '../verdicts.ts';
import { html, type Markup } from './markup.ts';

/** Observable's categorical palette, which is distinguishable on white and on black. */
export const COLOURS = [
  ...['#4269d0', '#efb118', '#ff725c', '#6cc5b0', '#3ca951'],
  ...['#ff8ab7', '#a463f2', '#97bbf5', '#9c6b4e', '#9498a0'],
];
/** A run with its display name and line colour. */
export interface Shown {
  readonly run: RunResult;
  readonly name: string;
  /** Null if the palette ran out; such a run is left out of the charts. */
  readonly colour: string | null;
}

const CLASSES: Record<Standing, string> = {
  held: 'good',
  failed: 'bad',
  inconclusive: 'doubtful',
  'not checked': 'why',
};

/** Renders the sign of a variant's verdict over the given runs. */
export function sign(runs: readonly RunResult[]): Markup {
  const standing = standingOf(runs);
  const title = standing === 'held' ? 'passed' : standing;
  return html`<span class="${CLASSES[standing]}" title="${title}">${SIGNS[standing]}</span>`;
}

export function dot(colour: string | null): Markup | null {
  return colour === null ? null : html`<span class="dot" style="background:${colour}"></span>`;
}
