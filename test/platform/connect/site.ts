/** A primary with TLS, a standby without, and the files that a client may be pointed at. */
import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { freePort, RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { serverAccount } from '../../../src/serve/real/installation.ts';

const RULES = `
local all all trust
hostssl all plain 127.0.0.1/32 reject
hostnossl all tls 127.0.0.1/32 reject
hostssl all holder 127.0.0.1/32 cert
host all holder 127.0.0.1/32 reject
host all scram 127.0.0.1/32 scram-sha-256
host all clear 127.0.0.1/32 password
host all hashed 127.0.0.1/32 md5
host all,replication all 127.0.0.1/32 trust
`;

const ROLES = String.raw`
CREATE ROLE plain LOGIN; CREATE ROLE tls LOGIN; CREATE ROLE holder LOGIN;
CREATE ROLE scram LOGIN PASSWORD 'a+b:c\ d'; CREATE ROLE clear LOGIN PASSWORD 'hush';
SET password_encryption = md5; CREATE ROLE hashed LOGIN PASSWORD 'hush';
ALTER DATABASE template1 RENAME TO "a/b";
`;

function makeCertificates(folder: string): void {
  const openssl = (words: string) =>
    execFileSync('openssl', words.split(' '), { cwd: folder, stdio: 'pipe' });
  const issue = (name: string, extra = '') =>
    openssl(
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ' +
        `-keyout ${name}.key -out ${name}.crt -subj /CN=${name}${extra}`,
    );
  const signed = ' -CA ca.crt -CAkey ca.key';
  issue('ca');
  issue('other');
  issue('server', `${signed} -addext subjectAltName=IP:127.0.0.1,DNS:*.db.test`);
  issue('holder', signed);
  openssl('pkey -in holder.key -aes128 -passout pass:phrase -out locked.key');
  writeFileSync(join(folder, 'index'), '');
  writeFileSync(join(folder, 'ca.conf'), '[ca]\ndefault_ca=own\n[own]\ndatabase=index\n');
  const ca = 'ca -config ca.conf -cert ca.crt -keyfile ca.key -md sha256';
  openssl(`${ca} -gencrl -crldays 2 -out empty.crl`);
  openssl(`${ca} -revoke server.crt`);
  mkdirSync(join(folder, 'lists'));
  openssl(`${ca} -gencrl -crldays 2 -out lists/revoked.crl`);
  openssl('rehash lists');
}

export async function startSite() {
  const folder = mkdtempSync(join(tmpdir(), 'pgherd-connect-'));
  const path = (name: string) => join(folder, name);
  const write = (name: string, text: string | Buffer, mode = 0o600) => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), text);
    chmodSync(path(name), mode);
  };
  makeCertificates(folder);
  write('hba', RULES, 0o644);
  const account = serverAccount();
  for (const name of account ? ['', 'server.key'] : []) {
    chownSync(path(name), account.uid, account.gid);
  }
  const primary = await RealPostgres.start({
    ssl: 'on',
    ssl_cert_file: path('server.crt'),
    ssl_key_file: path('server.key'),
    ssl_ca_file: path('ca.crt'),
    hba_file: path('hba'),
    unix_socket_directories: folder,
  });
  primary.sql('postgres', ROLES);
  const standby = await primary.startStandby('standby');
  standby.sql('postgres', 'ALTER SYSTEM SET ssl = off; SELECT pg_reload_conf()');

  const copy = (from: string, to: string, mode?: number) =>
    write(to, readFileSync(path(from)), mode);
  copy('ca.crt', 'certified/.postgresql/root.crt');
  copy('holder.crt', 'certified/.postgresql/postgresql.crt');
  copy('holder.key', 'certified/.postgresql/postgresql.key');
  copy('ca.crt', 'revoking/.postgresql/root.crt');
  copy('lists/revoked.crl', 'revoking/.postgresql/root.crl');
  copy('holder.key', 'open.key', 0o644);
  const passwords = [
    '# a comment',
    '*:*:elsewhere:scram:wrong',
    String.raw`127.0.0.1:${primary.port}:*:scram:a+b\:c\\ d`,
    '*:*:*:*:wrong',
  ].join('\n');
  write('filed/.pgpass', passwords);
  write('open.pgpass', passwords, 0o644);
  const service = `host=127.0.0.1\nport=${primary.port}\nuser=tls\nuser=plain\ndbname=a/b\n`;
  write('filed/.pg_service.conf', `[bad]\nport = 1\n[shop]\n# a comment\n${service}`);
  write('system/pg_service.conf', `[shared]\n${service}`);
  return { folder, primary, standby, closedPort: await freePort() };
}
