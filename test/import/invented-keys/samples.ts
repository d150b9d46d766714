/** A cluster in each imported format, with as many of the format's sections as it can have. */
import { stringify } from 'yaml';
import { CLUSTERS } from '../remedies/clusters.ts';

export interface Sample {
  /** The first file gets the invented keys. */
  readonly files: Readonly<Record<string, string>>;
  /** The outcomes that an unknown key must put in doubt; by default, any. */
  readonly affects?: readonly string[];
}

const FAILOVER = ['loss', 'downtime'];

const PATRONI = `scope: shop
name: db1
log: {level: INFO}
ctl: {insecure: true}
restapi: {listen: '0.0.0.0:8008', connect_address: 'db1:8008', authentication: {username: u}}
etcd3: {hosts: 'e1:2379,e2:2379,e3:2379'}
bootstrap:
  initdb: [{encoding: UTF8}]
  users: {admin: {password: p}}
  dcs:
    ttl: 30
    postgresql: {use_pg_rewind: true, recovery_conf: {restore_command: 'cp /wal/%f %p'}}
postgresql:
  connect_address: db1:5432
  authentication: {superuser: {username: postgres}}
  basebackup: {checkpoint: fast}
  callbacks: {on_reload: /log.sh}
  recovery_conf: {recovery_target_timeline: latest}
watchdog: {mode: automatic}
tags: {nofailover: false}
`;
const usingDcs = (section: string) => `scope: shop\nname: db1\n${section}\n`;

const HAPROXY = `global
  maxconn 100
defaults
  mode tcp
frontend writes
  bind :5000
  default_backend primary
backend primary
  option httpchk GET /primary
  default-server inter 3s
  server db1 db1:5432 check port 8008
listen replicas
  bind :5001
  option httpchk GET /replica
  server db1 db1:5432 check port 8008
`;

const KEEPALIVED = `global_defs {
  router_id lb1
}
vrrp_script proxy {
  script "killall -0 haproxy"
}
vrrp_sync_group all {
  group {
    main
  }
}
vrrp_instance main {
  virtual_router_id 51
  unicast_peer {
    192.0.2.2
  }
  virtual_ipaddress {
    192.0.2.9
  }
  track_script {
    proxy
  }
}
`;

const COMPOSE = `services:
  db:
    image: patroni
    environment: {PATRONI_SCOPE: shop, PATRONI_NAME: db, PATRONI_ETCD3_HOSTS: 'dcs:2379'}
    labels: {team: shop}
    logging: {driver: local}
    healthcheck: {test: pg_isready}
    depends_on: {dcs: {condition: service_started}}
    networks: {back: {aliases: [pg]}}
    ports: [{target: 5432, published: 5432}]
    volumes: [{type: volume, source: data, target: /var/lib/postgresql, volume: {nocopy: true}}]
    deploy:
      restart_policy: {condition: any}
      resources: {limits: {cpus: 2, memory: 4g}, reservations: {memory: 1g}}
  dcs:
    image: quay.io/coreos/etcd:v3.5.17
    command: etcd --name dcs
    environment: {ETCD_DATA_DIR: /data}
  proxy:
    image: haproxy:2.8
  pool:
    image: bitnami/pgbouncer:1.23.1
    environment: {POSTGRESQL_HOST: proxy}
  app:
    image: shop
    environment: {MODE: live}
networks: {back: {driver: bridge}}
volumes: {data: {driver: local}}
`;
const container = (image: string, environment: object) =>
  stringify({ services: { db: { image, environment } } });

const manifest = (apiVersion: string, kind: string, spec: object) =>
  stringify({ apiVersion, kind, metadata: { name: 'db' }, spec }, { aliasDuplicateObjects: false });
const resources = { limits: { cpu: 2, memory: '4Gi' }, requests: { cpu: 1 } };
const claim = { resources: { requests: { storage: '10Gi' } } };
const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { a: 'b' } } };
const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
const topologySpreadConstraints = [{ maxSkew: 1, topologyKey: 'topology.kubernetes.io/zone' }];
const CNPG = 'postgresql.cnpg.io/v1';
const CLUSTER = manifest(CNPG, 'Cluster', {
  ...{ instances: 3, resources, topologySpreadConstraints, monitoring: { enablePodMonitor: true } },
  storage: { size: '10Gi', pvcTemplate: claim },
  affinity: { topologyKey: 'kubernetes.io/hostname', additionalPodAntiAffinity: podAntiAffinity },
  bootstrap: { initdb: { database: 'shop' } },
  postgresql: { synchronous: { method: 'any', number: 1 } },
  probes: { liveness: { isolationCheck: { enabled: true } }, readiness: { periodSeconds: 5 } },
  replicationSlots: { highAvailability: { enabled: true } },
  backup: { barmanObjectStore: { destinationPath: 's3://b', wal: { compression: 'gzip' } } },
});
const PGO = {
  postgresVersion: 17,
  instances: [
    { replicas: 2, resources, dataVolumeClaimSpec: claim, affinity: { podAntiAffinity } },
  ],
  patroni: { dynamicConfiguration: { synchronous_mode: true, postgresql: { use_slots: true } } },
  proxy: { pgBouncer: { replicas: 1, config: { global: { pool_mode: 'transaction' } } } },
  backups: {
    pgbackrest: {
      global: { 'repo1-retention-full': '2' },
      repos: [{ name: 'repo1', schedules: { full: '0 1 * * *' }, s3: { bucket: 'b' } }],
    },
  },
};
const ofCluster = { cluster: { name: 'db' } };

const CLOUDS = Object.entries(CLUSTERS).filter(([name]) =>
  /^(?:RDS|Aurora|Cloud SQL|AlloyDB|Azure)(?! on)/.test(name),
);

export const SAMPLES: Readonly<Record<string, Sample>> = {
  Patroni: { files: { 'patroni.yml': PATRONI }, affects: FAILOVER },
  'patronictl show-config': {
    files: { 'shown.yml': 'ttl: 30\nloop_wait: 10\npostgresql: {use_slots: true}\n' },
    affects: FAILOVER,
  },
  ...Object.fromEntries(
    ['consul: {host: c}', 'zookeeper: {hosts: z}', 'raft: {self_addr: "db1:2222"}'].map((dcs) => [
      `Patroni with ${dcs.split(':')[0]}`,
      { files: { 'patroni.yml': usingDcs(dcs) }, affects: FAILOVER },
    ]),
  ),
  'patroni.service': {
    files: {
      'patroni.service': '[Unit]\nAfter=network.target\n[Service]\nExecStart=/bin/patroni a.yml\n',
      'patroni.yml': PATRONI,
    },
  },
  etcd: {
    files: {
      'etcd.yml': 'initial-cluster: e1=http://e1:2380\npeer-transport-security: {auto-tls: true}\n',
      'patroni.yml': PATRONI,
    },
    affects: FAILOVER,
  },
  "etcd's variables": {
    files: { 'etcd.env': 'ETCD_INITIAL_CLUSTER=e1=http://e1:2380\n', 'patroni.yml': PATRONI },
    affects: FAILOVER,
  },
  Consul: {
    files: {
      'consul.json': '{"data_dir": "/d", "retry_join": ["c1"], "performance": {}}',
      'patroni.yml': usingDcs('consul: {host: c}'),
    },
    affects: FAILOVER,
  },
  HAProxy: {
    files: { 'haproxy.cfg': HAPROXY, 'patroni.yml': PATRONI },
    affects: ['waits'],
  },
  PgBouncer: {
    files: {
      'pgbouncer.ini':
        '[databases]\nshop = host=db\n[users]\napp = pool_mode=session\n[pgbouncer]\nverbose = 0\n',
    },
    affects: ['waits'],
  },
  repmgr: {
    files: { 'repmgr.conf': "node_id=1\nnode_name=db1\nconninfo='host=db1'\n" },
    affects: FAILOVER,
  },
  pg_auto_failover: {
    files: {
      'pg_autoctl.cfg': `[pg_autoctl]\nrole = keeper\nmonitor = postgres://m/a\nhostname = db1
[postgresql]\npgdata = /data\n[replication]\nbackup_directory = /b\n[ssl]\nactive = 1
[timeout]\nnetwork_partition_timeout = 20\n`,
    },
    affects: FAILOVER,
  },
  keepalived: {
    files: { 'keepalived.conf': KEEPALIVED, 'haproxy.cfg': HAPROXY, 'patroni.yml': PATRONI },
    affects: ['downtime'],
  },
  'vip-manager': {
    files: {
      'vip-manager.yml': 'ip: 192.0.2.9\ntrigger-key: /service/shop/leader\n',
      'patroni.yml': PATRONI,
    },
    affects: ['downtime'],
  },
  pgBackRest: {
    files: {
      'pgbackrest.conf': `[global]\nrepo1-path=/b\n[global:archive-push]\ncompress-level=3
[global:restore]\ndelta=y\n[shop]\npg1-path=/data\n`,
      'patroni.yml': PATRONI,
    },
    affects: ['restore'],
  },
  Compose: { files: { 'compose.yaml': COMPOSE } },
  Spilo: {
    files: { 'compose.yaml': container('spilo-17:4.0-p2', { SCOPE: 'shop', ETCD_HOST: 'e:2379' }) },
  },
  Bitnami: {
    files: { 'compose.yaml': container('bitnami/postgresql:17', { POSTGRESQL_PASSWORD: 'p' }) },
  },
  'Bitnami with repmgr': {
    files: {
      'compose.yaml': container('bitnami/postgresql-repmgr:17', { REPMGR_PARTNER_NODES: 'db' }),
    },
  },
  CloudNativePG: { files: { 'db.yaml': CLUSTER } },
  "CloudNativePG's Pooler": {
    files: {
      'pool.yaml': manifest(CNPG, 'Pooler', {
        ...ofCluster,
        pgbouncer: { parameters: { default_pool_size: '10' } },
      }),
      'db.yaml': CLUSTER,
    },
  },
  "CloudNativePG's ScheduledBackup": {
    files: {
      'backup.yaml': manifest(CNPG, 'ScheduledBackup', { ...ofCluster, schedule: '0 0 0 * * *' }),
      'db.yaml': CLUSTER,
    },
    affects: ['restore'],
  },
  Crunchy: {
    files: {
      'db.yaml': manifest('postgres-operator.crunchydata.com/v1beta1', 'PostgresCluster', PGO),
    },
  },
  Percona: {
    files: {
      'db.yaml': manifest('pgv2.percona.com/v2', 'PerconaPGCluster', {
        crVersion: '2.6.0',
        ...PGO,
      }),
    },
  },
  Zalando: {
    files: {
      'db.yaml': manifest('acid.zalan.do/v1', 'postgresql', {
        ...{ numberOfInstances: 2, resources, volume: { size: '10Gi' }, users: { app: ['login'] } },
        postgresql: { version: '17' },
        patroni: { ttl: 30, initdb: { encoding: 'UTF8' } },
        connectionPooler: { numberOfInstances: 1 },
        livenessProbe: { periodSeconds: 10 },
      }),
    },
  },
  StackGres: {
    files: {
      'db.yaml': manifest('stackgres.io/v1', 'SGCluster', {
        instances: 2,
        postgres: { version: '17' },
        replication: { mode: 'sync', groups: [{ name: 'more', instances: 1, role: 'ha' }] },
        pods: { persistentVolume: { size: '10Gi' }, scheduling: { podAntiAffinity } },
        configurations: {
          patroni: { dynamicConfig: { ttl: 30 } },
          backups: [{ sgObjectStorage: 's3', cronSchedule: '0 1 * * *' }],
        },
      }),
    },
  },
  ...Object.fromEntries(CLOUDS.map(([name, { files }]) => [name, { files }])),
};
