/** Judges the lines of pg_hba.conf that an HA manager writes, whose addresses a run lacks. */
import { type Effect, harmless } from './effects.ts';

/** The effect of lines that admit clients only from the server's own host, such as a pooler. */
const ONLY_LOCAL_CLIENTS: Effect = { gap: 'errors' };

/** The effect of lines that admit clients from other hosts, but no standby. */
export const NO_REMOTE_STANDBYS: Effect = { gap: 'lag' };

const LOOPBACK = /^(?:127\.[\d./]+|::1(?:\/128)?|localhost|samehost)$/;

/**
 * Returns the effect of ignoring `lines`. The simulated clients are taken to be among those that
 * the lines admit, unless they admit none, or reject some before they admit others.
 */
export function effectOfHba(lines: unknown): Effect {
  if (lines === undefined) return { gap: 'errors' };
  const entries = [lines ?? []]
    .flat()
    .flatMap((each) => String(each).split('\n'))
    .map((line) => line.replace(/#.*/, '').trim().split(/\s+/))
    .filter(([type]) => type !== '')
    .map(([type, database = '', user, ...rest]) => ({
      isRemote: type !== 'local',
      isLoopback: LOOPBACK.test(rest[0] ?? ''),
      isOfStandbys: database.split(',').includes('replication'),
      isOfClients: database !== 'replication',
      admits: !rest.includes('reject'),
      // To demand TLS or to keep the superuser out is usual, and stops no application.
      isPrecaution: type === 'hostnossl' || type === 'local' || user === 'postgres',
    }));
  if (entries.length === 0) return harmless('it is empty');
  const letsIn = (own: typeof entries): boolean => {
    const last = own.findLastIndex(({ admits }) => admits);
    return last >= 0 && own.slice(0, last).every((each) => each.admits || each.isPrecaution);
  };
  const ofClients = letsIn(entries.filter(({ isOfClients }) => isOfClients));
  const ofStandbys = letsIn(entries.filter((each) => each.isOfStandbys && each.isRemote));
  if (!ofClients) return { gap: ofStandbys ? 'errors' : 'anything' };
  const remote = entries.filter(({ isRemote, admits }) => isRemote && admits);
  // If the standbys too come from the loopback address, everything runs on one host.
  const isOneHost = remote.every(({ isLoopback }) => isLoopback);
  if (!remote.some((each) => each.isOfClients && (isOneHost || !each.isLoopback)))
    return ofStandbys ? ONLY_LOCAL_CLIENTS : { gap: 'anything' };
  const fromOtherHosts = remote.some((each) => each.isOfStandbys && !each.isLoopback);
  if (!isOneHost && !fromOtherHosts) return NO_REMOTE_STANDBYS;
  return ofStandbys ? harmless('its lines admit clients and standbys') : NO_REMOTE_STANDBYS;
}
