# A primary and two standbys, as input for `pgherd import`.
x-server: &server
  image: bitnami/postgresql:16
  deploy: { resources: { limits: { cpus: "2", memory: 2G } } }
services:
  primary:
    <<: *server
    environment: { POSTGRESQL_REPLICATION_MODE: master }
  replica1:
    <<: *server
    environment: { POSTGRESQL_REPLICATION_MODE: slave, POSTGRESQL_MASTER_HOST: primary }
  replica2:
    <<: *server
    environment: { POSTGRESQL_REPLICATION_MODE: slave, POSTGRESQL_MASTER_HOST: primary }
