import { setTimeout as sleep } from 'node:timers/promises';
import { answerTo, type RoleProbe } from './probe.ts';
import { FOLLOW_SECONDS } from './protocol.ts';

/** No client writes a negative id. The commit must not wait for a missing standby. */
const INSERT = `INSERT INTO writes VALUES (-1)
  RETURNING pg_current_wal_insert_lsn(), set_config('synchronous_commit', 'local', false)`;
const HAS_ROW = 'SELECT true FROM writes WHERE id = -1';

/**
 * Writes a row on each primary, and returns the standbys that receive one. pg_stat_wal_receiver
 * cannot tell, because it shows `streaming` until a dead upstream has timed out.
 */
export async function followersOf(
  primaries: readonly RoleProbe[],
  standbys: readonly RoleProbe[],
): Promise<string[]> {
  const positions = await Promise.all(primaries.map(({ host }) => answerTo<string>(host, INSERT)));
  await sleep(FOLLOW_SECONDS * 1000);
  // A delayed standby has the row only in its WAL, and may not even have the table yet.
  const hasWal = `SELECT current_setting('recovery_min_apply_delay') <> '0'
    FROM pg_stat_wal_receiver WHERE flushed_lsn >= ANY ('{${positions.map(String)}}')`;
  const answers = await Promise.all(
    standbys.map(async ({ host }) => (await answerTo(host, HAS_ROW)) ?? answerTo(host, hasWal)),
  );
  return standbys.filter((_, i) => answers[i]).map(({ server }) => server);
}
