/** The transaction commands that a router sends to nodes, and the errors that it reports. */
import { PLAIN } from '../postgres/executor/statement-rows.ts';
import {
  type CommitRecord,
  type ErrorResponse,
  errorOf,
  type Statement,
  type StatementDetails,
  type Verb,
} from '../postgres/protocol/statement.ts';

/** A node could not be reached, or its connection broke. Nothing has been committed there. */
export const NODE_FAILED = errorOf('08006', 'connection to the remote node failed');

/** No connection of a node's pool became free in time. */
export const POOL_EXHAUSTED = errorOf('53300', 'timed out waiting for a connection to the shard');

/**
 * A node's connection broke while it was committing. The error is fatal: the router ends the
 * client's session, so that the client counts the outcome as unknown.
 */
export const OUTCOME_UNKNOWN: ErrorResponse = {
  ...errorOf('08006', 'connection to the remote node was lost during commit'),
  fatal: true,
};

/** Returns a transaction command on behalf of the client session with this number. */
export function command(
  verb: Verb,
  session: number,
  commit: CommitRecord | null = null,
  details: Partial<StatementDetails> | null = null,
): Statement {
  return {
    type: 'statement',
    verb,
    relation: null,
    key: 0,
    prepared: false,
    commit,
    details: details && { ...PLAIN, ...details },
    usage: null,
    session,
    origin: null,
  };
}
