/**
 * Renders a report as a self-contained HTML page with no scripts, fonts or network requests. It has
 * the content of the text report, plus time-series charts and outage breakdowns.
 */
import { checksOf } from '../../measure/checks.ts';
import type { RunResult } from '../../measure/result.ts';
import { confidenceNotes } from '../confidence.ts';
import { lengthsOf, warmupOf } from '../lengths.ts';
import { poolNotes } from '../pool-notes.ts';
import type { Report } from '../report.ts';
import { runWarnings, withoutRepetitions } from '../story.ts';
import { pointNames } from '../tables.ts';
import { formatCount } from '../units.ts';
import { firstOfEach, INVARIANT_LABELS, outcomeOf, sides } from '../verdicts.ts';
import { bills } from './bill.ts';
import { DOCUMENT_STYLE } from './document-style.ts';
import { estimation } from './estimation.ts';
import { figures } from './figures.ts';
import { lessonMarkup } from './lesson.ts';
import { type Content, html, type Markup } from './markup.ts';
import { outages } from './outages.ts';
import { overTime } from './over-time.ts';
import { type Assets, renderPage } from './shell.ts';
import { COLOURS, type Shown, sign } from './shown.ts';
import { waits } from './waits.ts';

const MOST_EVENTS = 200;
const MOST_LOSSES = 50;

export function renderHtml(report: Report, assets?: Assets): string {
  const { scenario, summary, version } = report;
  const first = firstOfEach(report.runs);
  const names = pointNames(first.map(({ variant }) => variant));
  const shown = first.map((run, i) => ({ run, name: names[i]!, colour: COLOURS[i] ?? null }));
  const title = scenario.title ?? scenario.name;
  const stories = shown
    .filter(hasStory)
    .map((each, i) => story(each, i === 0 || each.run.verdict !== 'held', title));
  const body = html`<h1>${title}</h1>
<p class="facts">${factsOf(report)}</p>
${lessonMarkup(scenario.lesson ?? '')}
${figures(shown, report)}${estimation(first)}
${confidenceNotes(report.runs).map((note) => html`<p class="why">${note}</p>`)}${warnings(report)}
${summary ? html`<p class="why">The sections below show seed ${first[0]!.seed}.</p>` : null}
${overTime(shown)}
${waits(shown)}
${outages(shown, report.causes)}${bills(shown)}
${stories.length > 0 ? html`<h2>Checks and events</h2>` : null}
${stories}
<footer>pgherd ${version}. The same scenario, seed and version give the same results everywhere.
</footer>`;
  const styles = [DOCUMENT_STYLE, assets?.style ?? ''];
  return renderPage({ title: title, body, styles, scripts: assets ? [assets.script] : [] });
}

function factsOf(report: Report): string {
  const { scenario, runs } = report;
  const seeds = [...new Set(runs.map(({ seed }) => seed))];
  return [
    ...(scenario.title === undefined ? [] : [scenario.name]), // otherwise the name is the heading
    seeds.length === 1 ? `seed ${seeds[0]}` : `${seeds.length} seeds starting at ${seeds[0]}`,
    `${lengthsOf(runs)} simulated`,
    ...warmupOf(report),
  ].join(', ');
}

/** Whether a run has checks, events or losses to show. Most sweep points have none. */
function hasStory({ run }: Shown): boolean {
  const { observe, invariants, claims, events, losses, lawsBroken } = run;
  return [observe, checksOf(run), invariants, claims, events, losses, lawsBroken].some(
    ({ length }) => length > 0,
  );
}

/** Renders one run's checks, claims, events and lost commits. */
function story({ run, name }: Shown, isOpen: boolean, known: string): Markup {
  const { title = '' } = run;
  const own = title === known || title === name ? '' : title;
  const head = html`${sign([run])} <strong>${name}</strong> ${own} ${outcomeOf(run)}`;
  return html`<details${isOpen ? ' open' : ''}><summary>${head}</summary>
${run.lawsBroken.map((law) => html`<p class="bad">internal consistency check failed: ${law}</p>`)}
${comparisons(run)}${claims(run)}${events(run)}${losses(run)}</details>
`;
}

function comparisons(run: RunResult): Markup {
  const { observe, invariants } = run;
  const compared = [...observe, ...checksOf(run)].map((each) =>
    row(judged(each.holds), html`<code>${each.text}</code>`, sides(each)),
  );
  const promises = invariants.map(({ name, verdict, why }) =>
    row(judged(verdict === 'held'), name, why ?? INVARIANT_LABELS[verdict]),
  );
  return html`<table>${compared}${promises}</table>`;
}

function row(...cells: Content[]): Markup {
  return html`<tr>${cells.map((each) => html`<td>${each}</td>`)}</tr>`;
}

function judged(holds: boolean): Markup {
  return holds ? html`<span class="good">✓</span>` : html`<span class="bad">✗</span>`;
}

function claims(run: RunResult): Markup | null {
  if (run.claims.length === 0) return null;
  const lines = run.claims.map(({ says, source, verdict }) => {
    return html`<li>${says} <span class="why">(${source})</span>: <strong>${verdict}</strong></li>`;
  });
  return html`<h3>Claims tested</h3><ul>${lines}</ul>`;
}

function events(run: RunResult): Markup | null {
  if (run.events.length === 0) return null;
  const distinct = withoutRepetitions(run.events);
  const rows = distinct.slice(0, MOST_EVENTS).map(({ t, kind, text }) => {
    return row(`${t.toFixed(3)} s`, kind.startsWith('fault') ? html`<b>${text}</b>` : text);
  });
  return html`<h3>Event log</h3>
<table class="events">${rows}</table>${rest(distinct.length, rows.length)}`;
}

function losses(run: RunResult): Markup | null {
  const lost = run.metrics['commits.lost'] ?? 0;
  if (run.losses.length === 0 || lost === 0) return null;
  const rows = run.losses.slice(0, MOST_LOSSES).map(({ session, lsn, acknowledgedAt, cause }) => {
    const at = `${acknowledgedAt.toFixed(3)} s`;
    return row(session, html`<code>${lsn}</code>`, at, cause);
  });
  const noun = lost === 1 ? 'acknowledged commit' : 'acknowledged commits';
  return html`<h3>${formatCount(lost)} ${noun} lost</h3><div class="wide"><table>
<thead><tr><th>session</th><th>LSN</th><th>acknowledged</th><th>cause</th></tr></thead>
${rows}</table></div>${rest(lost, rows.length)}`;
}

function rest(all: number, shown: number): Markup | null {
  return all > shown ? html`<p class="why">and ${formatCount(all - shown)} more</p>` : null;
}

function warnings({ runs, warned = [] }: Report): Markup | null {
  const all = [...new Set(warned), ...runWarnings(runs, warned), ...poolNotes(firstOfEach(runs))];
  if (all.length === 0) return null;
  return html`<h2>Warnings</h2><ul>${all.map((each) => html`<li>${each}</li>`)}</ul>`;
}
