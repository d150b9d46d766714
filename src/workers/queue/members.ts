/**
 * Heartbeats. Every second, each worker lists the tasks that it runs and each submitter lists those
 * that it waits for. A member that misses its lease is taken to be dead.
 */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import type { Database } from './database.ts';
import { SCHEMA } from './schema.ts';

export const HEARTBEAT_MILLISECONDS = 1000;
export const LEASE_SECONDS = 5;
export const LEASE_START = `now() - interval '${LEASE_SECONDS} s'`;

export type QueueRole = 'worker' | 'submitter';

export interface Member {
  readonly id: string;
  readonly role: QueueRole;
  /** The host and process, for messages. */
  readonly name: string;
  readonly version: string;
  readonly build: string;
  readonly threads: number;
  readonly tasks: readonly string[];
  /** The simulated seconds of each of a worker's tasks. */
  readonly progress: readonly number[];
}

export function newMember(role: QueueRole, version: string, build: string, threads = 0): Member {
  const name = `${hostname()} (pid ${process.pid})`;
  return { id: randomUUID(), role, name, version, build, threads, tasks: [], progress: [] };
}

/** An SQL query for the ids of the tasks that live members of a role have listed. */
export function tasksListedBy(role: QueueRole): string {
  return `SELECT unnest(tasks) FROM ${SCHEMA}.members
    WHERE role = '${role}' AND seen_at > ${LEASE_START}`;
}

export async function sendHeartbeat(database: Database, member: Member): Promise<void> {
  const { id, role, name, version, build, threads, tasks, progress } = member;
  await database.query(
    `INSERT INTO ${SCHEMA}.members VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
     ON CONFLICT (id) DO UPDATE SET tasks = $7, progress = $8, seen_at = now()`,
    [id, role, name, version, build, threads, tasks, progress],
  );
}

export function liveMembers(database: Database, role: QueueRole): Promise<Member[]> {
  return database.query<Member>(
    `SELECT * FROM ${SCHEMA}.members WHERE role = $1 AND seen_at > ${LEASE_START} ORDER BY name`,
    [role],
  );
}

export async function removeMember(database: Database, { id }: Member): Promise<void> {
  await database.query(`DELETE FROM ${SCHEMA}.members WHERE id = $1`, [id]);
}
