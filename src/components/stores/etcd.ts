/** The `etcd` section. */

import { type EtcdSettings, etcd as model } from '../../ha/stores/etcd.ts';
import { CLIENT_UNUSED, type StoreDefinition } from './store.ts';

export const etcd: StoreDefinition<EtcdSettings> = {
  ...model,
  title: 'etcd',
  version: '3.6',
  descriptions: {
    'heartbeat-interval': 'how often the etcd leader sends heartbeats',
    'election-timeout':
      'how long an etcd follower waits for a heartbeat before it starts an election',
    'pre-vote': 'check that an election can be won before starting it; default on from etcd 3.5',
    'initial-election-tick-advance': 'shorten the first election timeout after a member starts',
  },
  unused: [
    ...CLIENT_UNUSED,
    ...['name', 'data-dir', 'wal-dir', 'listen-peer-urls', 'listen-client-urls', 'log-level'],
    ...['initial-advertise-peer-urls', 'initial-cluster', 'initial-cluster-state'],
    ...['initial-cluster-token', 'advertise-client-urls', 'auto-compaction-mode'],
    ...['auto-compaction-retention', 'max-txn-ops', 'max-request-bytes', 'enable-v2'],
    ...['snapshot-count', 'quota-backend-bytes', 'max-snapshots', 'max-wals', 'metrics'],
    ...['backend-batch-interval', 'backend-batch-limit', 'strict-reconfig-check', 'logger'],
    ...['client-transport-security', 'peer-transport-security', 'listen-metrics-urls'],
    ...['cors', 'host-whitelist', 'discovery', 'discovery-fallback', 'discovery-proxy'],
    ...['discovery-srv', 'discovery-srv-name', 'discovery-config', 'enable-pprof'],
    ...['proxy-failure-wait', 'proxy-refresh-interval', 'proxy-dial-timeout'],
    ...['proxy-write-timeout', 'proxy-read-timeout', 'self-signed-cert-validity'],
    ...['log-outputs', 'log-format', 'enable-log-rotation', 'log-rotation-config-json', 'debug'],
    ...['force-new-cluster', 'cipher-suites', 'tls-min-version', 'tls-max-version'],
    ...['listen-client-http-urls', 'snapshot-catchup-entries', 'backend-bbolt-freelist-type'],
    ...['max-concurrent-streams', 'grpc-keepalive-min-time', 'grpc-keepalive-interval'],
    ...['grpc-keepalive-timeout', 'socket-options', 'auth-token', 'auth-token-ttl', 'bcrypt-cost'],
    ...['corrupt-check-time', 'compact-hash-check-time', 'compaction-batch-limit'],
    ...['compaction-sleep-interval', 'watch-progress-notify-interval', 'warning-apply-duration'],
    ...['warning-unary-request-duration', 'bootstrap-defrag-threshold-megabytes', 'max-learners'],
    ...['enable-distributed-tracing', 'enable-grpc-gateway', 'downgrade-check-time'],
    ...['memory-mlock', 'feature-gates', 'unsafe-no-fsync'],
  ],
};
