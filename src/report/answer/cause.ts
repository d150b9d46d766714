/** The answer that `pgherd explain` begins with: why checks fail, and which clients suffer. */

import { counted, formatSeconds } from '../../kernel/format.ts';
import { causeText, type Diagnosis, momentText, sentenceOf } from '../../measure/diagnosis.ts';
import { downtimeOf, lengthOf } from '../../measure/outages/downtime.ts';
import { read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import type { Unfinished, UnfinishedKind } from '../../measure/unfinished/entry.ts';
import { ORDINARY_STEPS } from '../../measure/waits/steps.ts';
import { countFailedAttempts } from '../figures.ts';
import { html, plainText } from '../html/markup.ts';
import { isOfOverload, overloadFigures, overloadsOf } from '../overloads.ts';
import { mainResultTable } from '../result-table.ts';
import { heldWritesOf, phaseRows, titleOf } from '../terminal/outages.ts';
import { type FailedCheck, failedChecks, whyInconclusive } from './failed-checks.ts';
import { describePerformance } from './performance.ts';
import { unfinishedText } from './run-harms.ts';
import { sentencesOf } from './sentences.ts';

const MOST_DIAGNOSES = 3;
/** A phase outlasts the write downtime if it is this many seconds longer. */
const SLACK = 1;
/** The causes that are a device at its limit. */
const SATURATIONS = ['cpu', 'iops', 'throughput', 'burst-credits', 'disk-queue', 'pooler-cpu'];
/** The entries of an account from which some client suffers. */
const SUFFERED: readonly UnfinishedKind[] = ['commits', 'outage', 'requests', 'backlog'];

/**
 * Returns a line for each failed check, and then for each other diagnosis. `isMetastable` means
 * that an overload outlasted the fault or surge that started it. `comparison` is a line on a
 * variant that passes the first failed check.
 */
export function explanation(run: RunResult, isMetastable: boolean, comparison?: string): string {
  const [worst, ...lesser] = run.diagnoses ?? [];
  const lasting = isMetastable ? sustained(run, worst) : null;
  const diagnoses = lasting ? [lasting] : [worst ?? [], lesser].flat();
  const failed = failedChecks(run);
  const ofChecks = failed.slice(0, MOST_DIAGNOSES).map((each) => causeOf(run, each, lasting));
  const others = diagnoses
    .filter((each) => !isOrdinary(each) || !ofChecks.some((found) => found?.cause))
    .filter((each) => !ofChecks.some((found) => found && repeats(each, found)))
    .slice(0, Math.max(1, MOST_DIAGNOSES - ofChecks.length));
  const [first, ...further] = ofChecks.map((_, i) => checkSentence(run, failed[i]!, i, ofChecks));
  const unlisted = failed.length - ofChecks.length;
  const lines = [
    first,
    comparison,
    ...further,
    unlisted > 0 && `The run fails ${counted(unlisted, 'more check')}.`,
    ...others.map((each) => sentenceOf(withOverload(run, each, [...ofChecks, ...others]))),
  ].filter((line) => typeof line === 'string');
  const isDown = diagnoses.some(({ symptom }) => symptom.kind === 'downtime');
  const isHealthy =
    failed.length === 0 && diagnoses.every(({ symptom }) => symptom.kind === 'growth');
  return [
    ...lines,
    ...(isDown ? longestPhase(run) : []),
    ...ending(run, isHealthy, isMetastable, lines.join(' ')),
  ].join('\n');
}

/** Whether a diagnosis only says where the time of requests goes that wait at no limit. */
function isOrdinary({ symptom, cause }: Diagnosis): boolean {
  return symptom.isSteady === true && ORDINARY_STEPS.some((kind) => kind === cause?.kind);
}

/** A cause, with the symptom unless a check's figure stands for it. */
type Found = Omit<Diagnosis, 'symptom' | 'clients'> & Partial<Diagnosis>;

/** Returns the diagnosis of a failed check; null if it expects a harm that does not occur. */
function causeOf(run: RunResult, { text }: FailedCheck, lasting: Diagnosis | null): Found | null {
  const found = run.checkDiagnoses?.find(({ check }) => check === text);
  if (found?.showsNoHarm) return null;
  const isOfOverload = lasting && found?.clients?.some((each) => lasting.clients.includes(each));
  if (isOfOverload && found?.symptom?.kind !== 'loss') return lasting;
  return found ?? { cause: null, chain: [] };
}

/** Whether `one` adds nothing to `other`. A severe symptom does, even with the same cause. */
function repeats(one: Found, other: Found): boolean {
  if (one.symptom && one.symptom.text === other.symptom?.text) return true;
  const isSameCause = one.cause !== null && one.cause.text === other.cause?.text;
  const [kind, otherKind] = [one.symptom?.kind, other.symptom?.kind];
  const isSevere =
    kind === 'loss' ||
    kind === 'split brain' ||
    kind === 'hang' ||
    (kind === 'slowness' && one.chain.join() !== other.chain.join()) ||
    (kind === 'downtime' && otherKind !== 'errors');
  return isSameCause && (!isSevere || kind === otherKind);
}

/** States the check number `place` with its cause, which is `all[place]`. */
function checkSentence(
  run: RunResult,
  { text, observed, isInvariant }: FailedCheck,
  place: number,
  all: readonly (Found | null)[],
): string {
  const found = all[place];
  const subject = isInvariant
    ? `The invariant \`${text}\` is broken`
    : `The check \`${text}\` fails`;
  const opening = `${subject} (${observed})`;
  if (!found) return `${opening}, as the run does better than the check expects.`;
  if (isInvariant && !found.cause && !found.symptom) return `${opening}.`;
  const previous = all[place - 1];
  const isRepeated =
    previous?.cause &&
    JSON.stringify([previous.cause, previous.chain]) === JSON.stringify([found.cause, found.chain]);
  if (isRepeated) return `${opening} for the same reason.`;
  const { clients = [], symptom } = withOverload(run, found, all);
  // A check may count only writes, whereas a symptom counts the errors of reads too.
  const [ofCheck] = /\d[\d,]*(?= failed)/.exec(observed) ?? [];
  const [ofSymptom] = /^[\d,]+(?= request)/.exec(symptom?.text ?? '') ?? [];
  const hasTwoCounts = ofCheck && ofSymptom && ofCheck !== ofSymptom;
  const scope = hasTwoCounts ? 'counting all kinds of request, ' : '';
  const lead = symptom ? `${isInvariant ? subject : opening}: ${scope}${symptom.text}` : opening;
  return sentenceOf({
    ...found,
    clients,
    symptom: { kind: symptom?.kind ?? 'slowness', text: lead },
  });
}

/** Says that the system is overloaded, in the first of `all` that is about an overloaded group. */
function withOverload<Each extends Found>(
  run: RunResult,
  found: Each,
  all: readonly (Found | null)[],
): Each {
  const overloadOf = (each: Found | null) => {
    const { symptom, cause, clients = [] } = each ?? {};
    if (!symptom || cause?.kind === 'overload') return undefined;
    // Requests that stop or fail for another reason only leave a queue behind.
    const isLoad = symptom.kind === 'slowness' || SATURATIONS.includes(cause?.kind ?? '');
    return overloadsOf(run).find(
      ({ group, kind }) => clients.includes(group) && (isLoad || kind === 'failing'),
    );
  };
  const overload = overloadOf(found);
  if (!overload || !found.symptom || all.find(overloadOf) !== found) return found;
  const figures = overloadFigures(run, overload);
  const text = `the system is overloaded (${figures}), and ${found.symptom.text}`;
  return { ...found, symptom: { ...found.symptom, text } };
}

/** States what the run leaves unfinished or undecided, and that no client suffers if that is so. */
function ending(run: RunResult, isHealthy: boolean, isMetastable: boolean, said: string): string[] {
  const { unfinished = [], verdict } = run;
  const isSaid = overloadsOf(run).some((each) => said.includes(overloadFigures(run, each)));
  const [overload] = isMetastable || isSaid ? [] : overloadsOf(run);
  const undecided =
    verdict === 'inconclusive' &&
    plainText(html`The run is inconclusive${whyInconclusive([run])}.`);
  const isDown = (group: string) =>
    unfinished.some(({ kind, subject }) => kind === 'outage' && subject === group) &&
    run.diagnoses?.some(({ clients }) => clients.includes(group));
  const hung = run.diagnoses?.filter(({ symptom }) => symptom.kind === 'hang') ?? [];
  const hangs = (group: string) =>
    hung.some(({ clients }) => clients[0] === group) &&
    hung.some(({ symptom }) => said.toLowerCase().includes(symptom.text.toLowerCase()));
  const isStated = (entry: Unfinished) =>
    (entry.kind === 'requests' && hangs(entry.subject)) ||
    isOfOverload(run, entry) ||
    (SUFFERED.includes(entry.kind) && isDown(entry.subject)) ||
    `${said} ${undecided}`.includes(entry.text);
  const open = unfinishedText(unfinished.filter((each) => !isStated(each)));
  const sentences = [
    overload && `The system is overloaded: ${overloadFigures(run, overload)}.`,
    open && `${open.replace(/^[a-z]/, (first) => first.toUpperCase())}.`,
    undecided,
  ];
  if (isHealthy && !overload && !unfinished.some(({ kind }) => SUFFERED.includes(kind))) {
    const all = unfinishedText(unfinished);
    const performance = describePerformance(mainResultTable([run]));
    const but = all ? `, but ${all}` : '';
    const health = `No client suffers from downtime, errors or waiting${but}.`;
    const attempts = countFailedAttempts(run.metrics);
    const background =
      attempts > 0 && `Outside the requests, ${counted(attempts, 'connection attempt')} failed.`;
    return [
      [
        health,
        background || [],
        undecided || [],
        performance ? plainText(sentencesOf([performance])) : [],
      ]
        .flat()
        .join(' '),
    ];
  }
  const line = sentences.filter(Boolean).join(' ');
  return line === '' ? [] : [line];
}

/** Turns the worst diagnosis into that of an overload which outlasts its cause. */
function sustained({ metrics }: RunResult, worst: Diagnosis | undefined): Diagnosis {
  const lasts = `sustains itself${read(metrics).exceeds('retries') ? ' through retries' : ''}`;
  const found = worst?.cause?.origin ?? worst?.cause;
  const text =
    found?.at === undefined
      ? `an overload ${lasts} after its cause has ended${found ? `: ${found.text}` : ''}`
      : `${causeText(found)}, and the overload that follows ${lasts}`;
  const symptom = worst?.symptom ?? { kind: 'slowness', text: 'clients are not served' };
  const cause = { kind: 'overload', subject: '', text };
  return { clients: worst?.clients ?? [], symptom, cause, chain: [] };
}

/** Names the longest phase of the ended outage behind the downtime, or else of the longest one. */
function longestPhase(run: RunResult): string[] {
  const ended = run.outages.filter((each) => lengthOf(each) !== null);
  const down = downtimeOf(run, 'write');
  const noticed = ended.filter(
    (each) => down !== null && each.at < down.until && each.at + lengthOf(each)! > down.from,
  );
  // An outage at another time has no part in the downtime.
  if (down !== null && noticed.length === 0) return [];
  const [outage] = (noticed.length > 0 ? noticed : ended).toSorted(
    (a, b) => lengthOf(b)! - lengthOf(a)!,
  );
  if (outage === undefined || outage.phases.length < 2) return [];
  const { label, seconds } = phaseRows(outage, heldWritesOf(run, outage)).reduce((a, b) =>
    b.seconds! > a.seconds! ? b : a,
  );
  const when = ended.length > 1 ? ` at ${momentText(outage.at)}` : '';
  const subject = `the outage${when} (${titleOf(outage)})`;
  const time = formatSeconds(seconds!);
  const isLonger = down !== null && seconds! > down.until - down.from + SLACK;
  const phase = `The slowest phase of ${subject} is ${label}`;
  const aside = isLonger ? ' Writes still succeed during part of it.' : '';
  return [`${phase}, which takes ${time}.${aside}`];
}
