/** The connection types of a pg_hba.conf line (TYPE DATABASE USER ADDRESS METHOD). */
import { HBA_METHODS, type HbaLine } from '../../postgres/protocol/host-based-authentication.ts';
import type { Network } from '../model.ts';
import type { Path } from '../problem.ts';
import { type Context, unknownName } from './context.ts';

const TYPES = ['host', 'hostssl', 'hostnossl', 'hostgssenc', 'hostnogssenc'];

/**
 * Parses pg_hba.conf, in which addresses are scenario names. Lines for replication are skipped.
 * Returns null, allowing all connections, if there is no text.
 */
export function hbaOf(
  context: Context,
  { zones }: Network,
  server: Path,
  text: string | undefined,
): readonly HbaLine[] | null {
  if (text === undefined) return null;
  const path = [...server, 'pg_hba'];
  const places = [...zones.keys(), ...Object.keys(context.file.hosts ?? {})];
  return text.split('\n').flatMap((written) => {
    const fields = written.replace(/#.*/, '').trim().split(/\s+/);
    const [type, database, user, address, method] = fields;
    if (type === '' || database === 'replication') return [];
    if (type === 'local') return localLine(fields);
    if (!TYPES.includes(type!) || method === undefined) {
      const why = `has an invalid line "${written.trim()}"; expected: host all all ZONE md5`;
      context.findings.problem(path, why);
      return [];
    }
    if (user !== 'all')
      context.findings.problem(path, `names the user ${user}, but users are not modelled; use all`);
    const isAll = address === 'all';
    if (!isAll && !places.includes(address!))
      unknownName(context, path, address!, 'a zone or a host', places);
    const known = HBA_METHODS.find((each) => each === method);
    if (known === undefined) {
      unknownName(context, path, method, 'an authentication method', HBA_METHODS);
      return [];
    }
    const from = isAll ? null : address!;
    return [{ database: database === 'all' ? null : database!, from, method: known }];
  });
}

/**
 * Parses a line for Unix sockets, which has no address. `peer` needs no exchange, like `ident`. A
 * line for a named user, usually the superuser, matches no simulated client.
 */
function localLine([, database, user, written]: readonly string[]): HbaLine[] {
  const method = written === 'peer' ? 'ident' : HBA_METHODS.find((each) => each === written);
  if (user !== 'all' || method === undefined) return [];
  return [{ database: database === 'all' ? null : database!, from: null, method, isLocal: true }];
}
