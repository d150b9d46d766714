/**
 * pg_hba.conf: which clients may connect and how they authenticate (hba.c: check_hba; auth.c:
 * ClientAuthentication). The first matching line decides; with no match the client is rejected.
 * Addresses are host or zone names. Only `local` lines match a client on a Unix socket.
 *
 * Left out: user names, wrong passwords, the latency of external services (ident, LDAP, RADIUS,
 * PAM, Kerberos) and TLS. Standbys are always admitted.
 */
import type { PostgresSettings } from '../guc/settings.ts';
import { type ErrorResponse, fatal } from './statement.ts';

/** The exchange required of the client: none, one password message, or SCRAM's two. */
export type Proof = 'none' | 'password' | 'scram';

/** The exchange for each method (manual, "Authentication Methods"). */
const PROOFS = {
  trust: 'none',
  ident: 'none',
  cert: 'none',
  'scram-sha-256': 'scram',
  md5: 'password',
  password: 'password',
  ldap: 'password',
  radius: 'password',
  pam: 'password',
  bsd: 'password',
  gss: 'password',
  sspi: 'password',
  oauth: 'password',
} as const satisfies Record<string, Proof>;

export type HbaMethod = keyof typeof PROOFS | 'reject';
export const HBA_METHODS = [...Object.keys(PROOFS), 'reject'] as readonly HbaMethod[];

export interface HbaLine {
  /** Null matches all databases. */
  readonly database: string | null;
  /** A host or zone name; null matches all. */
  readonly from: string | null;
  readonly method: HbaMethod;
  /** Set for a `local` line. */
  readonly isLocal?: boolean;
}

const NO_ENTRY = fatal('28000', 'no pg_hba.conf entry for host');
const REJECTED = fatal('28000', 'pg_hba.conf rejects connection for host');

/**
 * The exchange required of a client, or its rejection. Without a file, all clients use SCRAM. An
 * md5 line also uses SCRAM if passwords are stored that way (auth.c: CheckPWChallengeAuth).
 */
export function proofFor(
  lines: readonly HbaLine[] | null,
  database: string | null,
  from: { readonly name: string; readonly zone: string } | 'local',
  { password_encryption: stored }: Pick<PostgresSettings, 'password_encryption'>,
): Proof | ErrorResponse {
  if (lines === null) return 'scram';
  const line = lines.find(
    (each) =>
      (each.database === null || each.database === database) &&
      (from === 'local'
        ? each.isLocal
        : !each.isLocal && [null, from.name, from.zone].includes(each.from)),
  );
  if (line === undefined) return NO_ENTRY;
  if (line.method === 'reject') return REJECTED;
  return line.method === 'md5' && stored !== 'md5' ? 'scram' : PROOFS[line.method];
}
