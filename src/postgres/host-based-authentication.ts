/**
 * pg_hba.conf: who may connect from where, and how he proves who he is (hba.c: check_hba; auth.c:
 * ClientAuthentication). The first line that fits decides; if none does, nobody comes in. Addresses
 * are machines and zones here.
 *
 * Left out: users, as clients have none, and wrong passwords; the time that others take whom the
 * server asks (ident, LDAP, RADIUS, PAM, Kerberos); TLS; standbys are always let in.
 */
import type { PostgresSettings } from './settings.ts';
import { type ErrorResponse, fatal } from './statement.ts';

/** What the client is asked for: nothing, one answer, or the two of SCRAM, for which he hashes. */
export type Proof = 'none' | 'password' | 'scram';

/** By method (manual, "Authentication Methods"). */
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
  /** Null: all. */
  readonly database: string | null;
  /** The name of a machine or a zone; null: all. */
  readonly from: string | null;
  readonly method: HbaMethod;
}

const NO_ENTRY = fatal('28000', 'no pg_hba.conf entry for host');
const REJECTED = fatal('28000', 'pg_hba.conf rejects connection for host');

/**
 * What a client is asked for, or told if he may not connect. Without a file all may, by SCRAM. So
 * do those of an md5 line whose passwords are stored for it (auth.c: CheckPWChallengeAuth).
 */
export function proofFor(
  lines: readonly HbaLine[] | null,
  database: string | null,
  from: { readonly name: string; readonly zone: string },
  { password_encryption: stored }: Pick<PostgresSettings, 'password_encryption'>,
): Proof | ErrorResponse {
  if (lines === null) return 'scram';
  const line = lines.find(
    (each) =>
      (each.database === null || each.database === database) &&
      (each.from === null || each.from === from.name || each.from === from.zone),
  );
  if (line === undefined) return NO_ENTRY;
  if (line.method === 'reject') return REJECTED;
  return line.method === 'md5' && stored !== 'md5' ? 'scram' : PROOFS[line.method];
}
