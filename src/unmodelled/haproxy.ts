/**
 * The keywords of `haproxy.cfg` that the model does not read. A dot joins the two words of a
 * keyword such as `option tcplog`.
 *
 * Source: doc/configuration.txt, sections 3, 4.2 and 5.2.
 */
import { type Effect, harmless } from './effects.ts';
import { KeyTable, whenOn } from './key-table.ts';
import {
  ACCESS,
  ADDRESS,
  connectionRateLimit,
  FAILOVER,
  FILE,
  LOGGING,
  NAME,
  OF_PROXY,
  sessionLimit,
  unlessDefault,
} from './tool-rules.ts';

const WIRING: Effect = { gap: 'wiring' };
const THREADS = harmless("it only spreads HAProxy's work over CPUs");
const ONLY_HTTP = harmless('it applies only in HTTP mode');
const BUFFERS = harmless('it only tunes how HAProxy uses its sockets and buffers');
const DEFAULT = harmless("it is HAProxy's default");

/** A limit on file descriptors from which HAProxy holds 4,000 sessions, at two for each. */
const AMPLE_FILES = 8192;

export const HAPROXY_GLOBAL_KEYS = new KeyTable(OF_PROXY, [
  [LOGGING, 'log log-send-hostname log-tag stats quiet debug zero-warning set-dumpable log*'],
  [FILE, 'chroot pidfile ca-base crt-base server-state-base server-state-file'],
  [NAME, 'node description localpeer setenv presetenv'],
  [
    ACCESS,
    `user group uid gid ssl-default-bind-ciphers ssl-default-bind-options ssl-server-verify
    ssl-default-bind-ciphersuites tune.ssl.default-dh-param ssl-* tune.ssl.*`,
  ],
  [harmless('it only says how the process starts'), 'daemon master-worker'],
  [
    harmless('it only permits what another keyword must ask for'),
    'external-check insecure-fork-wanted expose-* lua-*',
  ],
  [harmless('it acts only at a reload, which no run has'), 'hard-stop-after mworker-max-reloads'],
  [THREADS, 'nbthread thread-groups cpu-map cpu-policy thread-group* cpu-*'],
  [BUFFERS, 'maxpipes tune.bufsize tune.maxrewrite tune.*'],
  // Each process checks the servers by itself.
  [unlessDefault(FAILOVER, 1), 'nbproc'],
  [
    (value) =>
      Number(value) >= AMPLE_FILES ? harmless('it allows thousands of sessions') : OF_PROXY,
    'ulimit-n fd-hard-limit',
  ],
  [connectionRateLimit, 'maxconnrate maxsessrate maxsslrate'],
  [whenOn(OF_PROXY), 'maxsslconn'],
]);

/** The sections `defaults`, `frontend`, `backend` and `listen`. */
export const HAPROXY_PROXY_KEYS = new KeyTable(OF_PROXY, [
  [
    LOGGING,
    `log log-format log-format-sd log-tag stats capture email-alert unique-id-format monitor
    monitor-uri log* monitor* option.log* option.tcplog option.httplog option.dontlog*
    option.contstats option.socket-stats`,
  ],
  [NAME, 'description id'],
  [ADDRESS, 'bind server server-template port source default_backend'],
  [harmless('a simulated server keeps its address'), 'resolvers'],
  [ACCESS, 'userlist'],
  [THREADS, 'nbthread'],
  [DEFAULT, 'enabled'],
  [harmless('the servers are always checked'), 'check'],
  [
    harmless('it acts only through another keyword'),
    'acl fullconn hash-type agent-addr agent-send',
  ],
  [
    ONLY_HTTP,
    `errorfile errorfiles http-request http-response retry-on timeout.http-keep-alive
    timeout.http-request timeout.tarpit errorloc* option.http-* option.httpclose option.forwardfor
    option.prefer-last-server`,
  ],
  [
    harmless('a simulated client closes both directions at once'),
    'timeout.client-fin timeout.server-fin',
  ],
  [BUFFERS, 'option.splice-* option.tcp-smart-* option.nolinger'],
  [harmless('it only drops a connection that its client has given up'), 'option.abortonclose'],
  [
    harmless("the kernel's first keepalive comes after two hours"),
    'option.tcpka option.clitcpka option.srvtcpka',
  ],
  [
    FAILOVER,
    `clitcpka-cnt clitcpka-idle clitcpka-intvl srvtcpka-cnt srvtcpka-idle srvtcpka-intvl peers
    load-server-state-from-file`,
  ],
  [unlessDefault({ gap: 'errors' }, 'tcp'), 'mode'],
  [connectionRateLimit, 'rate-limit'],
  [sessionLimit('waits'), 'backlog'],
  [{ gap: 'errors' }, 'tcp-request tcp-response disabled'],
  [
    WIRING,
    `http-check tcp-check external-check agent-port use_backend use-server stick option
    http-check.* option.tcp-check option.pgsql-check option.external-check option.httpchk`,
  ],
  // These can hold whole sections, which are not read there.
  [OF_PROXY, 'listen backend filter'],
]);

/** The options of a `bind` line. */
export const HAPROXY_BIND_KEYS = new KeyTable(OF_PROXY, [
  [ADDRESS, 'interface transparent v4v6 v6only'],
  [NAME, 'name'],
  [
    ACCESS,
    `ssl alpn ca-file ciphers ciphersuites crl-file crt crt-list verify ssl-min-ver ssl-max-ver
    strict-sni no-sslv3 no-tlsv10 no-tlsv11 no-tls-tickets`,
  ],
  [harmless('it only changes how a connection begins'), 'accept-proxy defer-accept tfo'],
  [sessionLimit('waits'), 'backlog'],
  [OF_PROXY, 'maxconn'],
]);

/** The options of a `server` or `default-server` line. */
export const HAPROXY_SERVER_KEYS = new KeyTable(OF_PROXY, [
  [ADDRESS, 'port addr source'],
  [NAME, 'id'],
  [
    ACCESS,
    `verify verifyhost ca-file crl-file crt sni check-sni check-alpn check-proto ciphers alpn
    ciphersuites ssl-min-ver ssl-max-ver no-ssl no-check-ssl`,
  ],
  [
    harmless('a simulated server keeps its address'),
    'init-addr resolvers resolve-prefer resolve-opts resolve-net',
  ],
  [ONLY_HTTP, 'cookie pool-max-conn pool-purge-delay'],
  [harmless('it only changes how a connection begins'), 'check-send-proxy tfo'],
  // PostgreSQL does not speak the PROXY protocol.
  [WIRING, 'send-proxy send-proxy-v2'],
  [DEFAULT, 'enabled no-backup'],
  [harmless('it acts only through agent-check'), 'agent-port agent-addr agent-send'],
  [
    (value) => (Number(value) > 0 ? harmless('all servers have the same weight') : WIRING),
    'weight',
  ],
  [FAILOVER, 'init-state tcp-ut non-stick'],
  [WIRING, 'agent-check track backup'],
  [{ gap: 'errors' }, 'disabled'],
  [whenOn(OF_PROXY), 'maxqueue minconn'],
]);
