/** Recognizes a harm for which an earlier test has waited in full, so that a later one need not. */
import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import { POOLER_RECOVERS } from '../pooler/blame.ts';
import { hasFailed } from '../requests/recovery.ts';
import { RECOVERS } from '../result/checks.ts';
import { type Evidence, SETTLE } from '../result/evidence.ts';
import {
  ALL_STORED,
  findLostChannel,
  LISTENS,
  NOT_HALF_WRITTEN,
} from '../result/request-checks.ts';
import type { Row } from './rows.ts';

/** Longer than a request's timeout, so that a request which met the fault itself has ended. */
const REPEAT_WAIT: Nanoseconds = 15 * SECOND;

type Symptom = (evidence: Evidence) => boolean;

const requestsFail: Symptom = ({ requests, now }) =>
  requests?.sent.some((each) => hasFailed(each) && now - each.endedAt! < SETTLE) ?? false;
const workIsStuck: Symptom = ({ requests }) => requests?.isStuck ?? false;

/** The checks that fail only after `--wait`, each with what a test shows meanwhile. */
const SYMPTOMS: ReadonlyMap<string, Symptom> = new Map([
  [RECOVERS, requestsFail],
  [POOLER_RECOVERS, requestsFail],
  [ALL_STORED, workIsStuck],
  [NOT_HALF_WRITTEN, workIsStuck],
  [LISTENS, (evidence) => findLostChannel(evidence) !== undefined],
]);

/** Returns the ID of a failed row whose harm the running test seems to repeat, if there is one. */
export function findRepeated(rows: Iterable<Row>, evidence: Evidence): string | undefined {
  const { calmSince, now, patience } = evidence;
  if (calmSince === null || now - calmSince < REPEAT_WAIT || now - calmSince >= patience) return;
  return [...rows].find(({ result }) =>
    result?.checks.some(
      ({ text, holds, undecided }) => !holds && !undecided && SYMPTOMS.get(text)?.(evidence),
    ),
  )?.id;
}
