/**
 * Connection strings, with variables before a `|`, and a part of the error if one is expected.
 * PRIMARY, STANDBY and CLOSED are addresses, PORT is the primary's port, and DIR the site's folder.
 */
const URL = 'postgres://postgres@PRIMARY/postgres';
const as = (login: string) => `postgres://${login}@PRIMARY/postgres`;
const SCRAM = as('scram:a+b%3Ac%5C%20d');
const CA = 'sslrootcert=DIR/ca.crt';
const HOLDER = `${as('holder')}?sslcert=DIR/holder.crt`;
const NAMED = `hostaddr=127.0.0.1 port=PORT sslmode=verify-full ${CA}`;
const kind = (hosts: string, attrs: string) => `postgres://${hosts}?target_session_attrs=${attrs}`;

export const FORMS = [
  [URL],
  [`${URL}?dbname=a/b`],
  ['postgresql://postgres@PRIMARY/a%2Fb?application_name=a+b%20c&'],
  ['postgres://?host=127.0.0.1&port=PORT'],
  ['PGPORT=PORT PGDATABASE=a/b PGUSER=tls PGAPPNAME=mine|postgres://'],
  ['PGHOSTADDR=127.0.0.1|host=a.db.test port=PORT'],
  [String.raw` host = 127.0.0.1 port=PORT user=scram password='a+b:c\\ d' dbname=a\/b `],
  ['PGOPTIONS=-cwork_mem=7MB|host=127.0.0.1 port=PORT'],
  ["PGOPTIONS=-cwork_mem=7MB|host=127.0.0.1 port=PORT options=''"],
  ['PGSSLMODE=verify-full|host=DIR port=PORT'],
  ['postgres://ENCODED:PORT/postgres?sslmode=require'],
  [`${URL}?sslmod=require`, '"sslmod" is not a parameter'],
  [`${URL}?sslmode=required`, 'sslmode: is invalid'],
  [`PGSSLMODE=no-verify|${URL}`, 'PGSSLMODE: is invalid'],
  [`${URL}?sslmode`, 'is not of the form'],
  [`${URL}%zz`, 'is not of the form'],
  ["host=127.0.0.1 password='hush", 'is not of the form'],
  ['host=127.0.0.1 port=70000', 'port: is invalid'],
  [`${URL}?connect_timeout=soon`, 'whole number'],
  [`${URL}?dbname=missing`, '"missing" does not exist'],

  [SCRAM],
  [`${as('scram')}?password=a+b:c%5C%20d`],
  [`PGPASSWORD=hush|${as('clear')}`],
  [as('hashed:hush')],
  [`HOME=DIR/filed|${as('scram')}`],
  [`PGPASSFILE=DIR/filed/.pgpass|${as('scram')}`],
  [`${as('scram')}?passfile=DIR/filed/.pgpass`],
  [`${as('scram')}?passfile=DIR/open.pgpass`, 'chmod 600'],
  [`HOME=DIR/filed PGPASSWORD=hush|${as('scram')}`, 'password authentication failed'],
  [as('scram'), 'wants a password'],

  ['HOME=DIR/filed|service=shop'],
  ['HOME=DIR/filed PGSERVICE=shop|postgres:///postgres'],
  ['PGSERVICEFILE=DIR/filed/.pg_service.conf|postgres://plain@?service=shop'],
  ['service=shared'],
  ['service=shop', 'is not defined'],
  ['HOME=DIR/filed|service=bad', '.pg_service.conf:2:1'],

  ['postgres://CLOSED,STANDBY,PRIMARY'],
  [kind('STANDBY,PRIMARY', 'read-write')],
  [kind('STANDBY,PRIMARY', 'primary')],
  [kind('PRIMARY,STANDBY', 'read-only')],
  [kind('PRIMARY,STANDBY', 'prefer-standby')],
  [kind('CLOSED,PRIMARY', 'prefer-standby')],
  [kind('CLOSED,PRIMARY', 'standby'), 'asks for standby'],
  ['PGTARGETSESSIONATTRS=standby|postgres://PRIMARY,STANDBY'],
  ['postgres://tls@STANDBY,PRIMARY', 'pg_hba.conf rejects'],
  ['postgres://STANDBY,PRIMARY?sslmode=require', 'does not accept TLS'],
  ['host=127.0.0.1 port=PORT,PORT', 'does not match host'],

  [as('plain')],
  [`${URL}?sslmode=allow`],
  [`${as('tls')}?sslmode=allow`],
  [`${as('tls')}?sslmode=disable`, 'pg_hba.conf rejects'],
  [`${as('plain')}?ssl=true`, 'pg_hba.conf rejects'],
  [`PGREQUIRESSL=1|${as('plain')}`, 'pg_hba.conf rejects'],
  [`PGSSLROOTCERT=DIR/other.crt|${URL}`],
  [`PGSSLROOTCERT=DIR/other.crt|${URL}?sslmode=require`, 'TLS failed'],
  [`PGSSLROOTCERT=DIR/ca.crt|${URL}?sslmode=verify-full`],
  [`HOME=DIR/certified|${as('holder')}?sslmode=verify-full`],
  [`${URL}?sslmode=verify-ca`, 'root certificate does not exist'],
  [`${URL}?sslmode=require&sslrootcert=DIR/hba`, 'TLS failed'],
  [`${NAMED} host=a.db.test`],
  [`${NAMED} host=a.b.db.test`, 'is not for'],
  [`${NAMED} host=server`, 'is not for'],
  [`${NAMED} host=server sslmode=verify-ca`],
  [`${NAMED} host=''`, 'needs a name'],
  [`PGSSLCERT=DIR/holder.crt PGSSLKEY=DIR/holder.key|${as('holder')}`],
  [`${HOLDER}&sslkey=DIR/locked.key&sslpassword=phrase`],
  [`${HOLDER}&sslkey=DIR/locked.key&sslpassword=hush`, 'sslpassword'],
  [`${HOLDER}&sslkey=DIR/open.key`, 'chmod 600'],
  [HOLDER, 'has no key'],
  [`${URL}?sslcert=DIR/other.crt&sslkey=DIR/other.key`, 'TLS failed'],
  [`${URL}?sslmode=require&${CA}&sslcrl=DIR/empty.crl`],
  [`PGSSLCRL=DIR/lists/revoked.crl|${URL}?sslmode=require&${CA}`, 'revoked'],
  [`${URL}?sslmode=require&${CA}&sslcrldir=DIR/lists`, 'revoked'],
  [`HOME=DIR/revoking|${URL}?sslmode=require`, 'revoked'],
  [`PGSSLMAXPROTOCOLVERSION=tlsv1.2|${URL}`],
  [`${URL}?ssl_min_protocol_version=TLSv1.3&ssl_max_protocol_version=TLSv1.2`, 'below the minimum'],

  [`${SCRAM}?channel_binding=require`],
  [`${SCRAM}?channel_binding=disable`],
  [`${SCRAM}?channel_binding=require&sslmode=disable`, 'channel_binding'],
  [`PGCHANNELBINDING=require|${URL}`, 'channel_binding'],
  [`${as('clear:hush')}?channel_binding=require`, 'channel_binding'],
  [`PGGSSENCMODE=require|${URL}`, 'PGGSSENCMODE: pgherd cannot'],
  [`${URL}?gssencmode=disable`],
  ['host=DIR port=PORT requirepeer=stranger', 'requirepeer: pgherd cannot'],
];

/** These need psql 17 as their oracle. */
export const NEWER_FORMS = [
  [`${SCRAM}?require_auth=md5,scram-sha-256`],
  [`${URL}?require_auth=!password`],
  [`${URL}?require_auth=!none`, 'require_auth forbids'],
  [`PGREQUIREAUTH=scram-sha-256|${as('hashed:hush')}`, 'require_auth forbids'],
  [`${URL}?require_auth=none,!md5`, 'require_auth: is invalid'],
  [`SSL_CERT_FILE=DIR/ca.crt|${URL}?sslrootcert=system`],
  [`SSL_CERT_FILE=DIR/other.crt|${URL}?sslrootcert=system`, 'TLS failed'],
  [`${URL}?sslrootcert=system&sslmode=require`, 'too weak'],
  [`HOME=DIR/certified|${as('holder')}?sslcertmode=disable`, 'certificate'],
  [`PGSSLNEGOTIATION=direct|${URL}`, 'too weak'],
  ['postgres://STANDBY?sslnegotiation=direct&sslmode=require', 'TLS failed'],
  [`${kind('STANDBY,CLOSED,PRIMARY', 'primary')}&load_balance_hosts=random`],
];

/** psql connects, and ignores a security parameter. */
export const STRICTER_FORMS = [
  [`${URL}?sslmode=require&sslrootcert=DIR/missing`, 'root certificate does not exist'],
  [`${URL}?sslcrl=DIR/lists/revoked.crl`, 'needs a root certificate'],
  [`${URL}?${CA}&sslcrl=DIR/missing`, 'cannot be read'],
  [`${URL}?${CA}&sslcrldir=DIR/filed`, 'has no revocation list'],
  [`PGREQUIREPEER=stranger|${URL}`, 'PGREQUIREPEER: pgherd cannot'],
];
