import type { RunResult } from '../../measure/result.ts';
import { harmText } from '../harm.ts';
import { pointNames } from '../terminal/tables.ts';
import { type Mark, markOf, SIGNS } from '../verdicts.ts';
import { html, type Markup } from './markup.ts';
import { SERIES } from './shared-style.ts';

/** A variant with its display name and line colour. */
export interface Shown {
  /** The run with the first seed. */
  readonly run: RunResult;
  readonly runs: readonly RunResult[];
  readonly name: string;
  /** Null if there is only one variant, or there are more variants than colours. */
  readonly colour: string | null;
}

/** Sections with a part for each variant show at most this many variants. */
const MOST_DETAILED = 12;

export function shownOf(all: readonly RunResult[]): Shown[] {
  const byVariant = Map.groupBy(all, ({ variant }) => variant);
  const names = pointNames([...byVariant.keys()]);
  const hasColours = names.length > 1 && names.length <= SERIES.length;
  return [...byVariant.values()].map((runs, i) => {
    const colour = hasColours ? `var(--series-${i})` : null;
    return { run: runs[0]!, runs, name: names[i]!, colour };
  });
}

/** Returns at most `most` variants in their order, preferring the first, failures and harm. */
export function detailed<Variant extends Pick<Shown, 'runs'>>(
  shown: readonly Variant[],
  most = MOST_DETAILED,
): Variant[] {
  const telling = shown.filter(
    ({ runs }, i) => i === 0 || runs.some(({ verdict }) => verdict !== 'held'),
  );
  const harmed = shown.length > most ? shown.filter(({ runs }) => markOf(runs) === 'harmed') : [];
  const chosen = new Set([...new Set([...telling, ...harmed, ...shown])].slice(0, most));
  return shown.filter((each) => chosen.has(each));
}

const CLASSES: Record<Mark, string> = {
  harmed: 'doubtful',
  held: 'good',
  failed: 'bad',
  inconclusive: 'doubtful',
  'not checked': 'why',
};

/** Renders the sign of a variant's verdict over the given runs. */
export function sign(runs: readonly RunResult[]): Markup {
  const standing = markOf(runs);
  const title = standing === 'held' ? 'passed' : standing === 'harmed' ? harmText(runs) : standing;
  return html`<span class="${CLASSES[standing]}" title="${title}">${SIGNS[standing]}</span>`;
}

export function dot(colour: string | null): Markup | null {
  return colour === null ? null : html`<span class="dot" style="background:${colour}"></span>`;
}

export function label({ name, colour }: Shown): Markup {
  return html`${dot(colour)}${name}`;
}
