name: fpw-sawtooth
title: After each checkpoint, the first change to a page writes the whole page to the WAL
lesson: |
  With `full_page_writes`, the first record that changes a page after a checkpoint's redo point
  contains a full-page image. Under a uniform load, WAL per transaction jumps at each checkpoint and
  then decays as fewer untouched pages remain, which draws a sawtooth. A longer
  `checkpoint_timeout`, with a large enough `max_wal_size`, has fewer peaks and a lower mean.
  Without full-page images there is no sawtooth, and no protection against torn pages.
seed: 5
duration: 95s
warmup: 5s

network:
  zones: {a: us-east-1}
hardware:
  db: {cores: 8, memory: 16GB, disk: {kind: nvme, fsync: 0.5ms}}
servers:
  main: {zone: a, hardware: db}

postgresql:
  shared_buffers: 1GB
  checkpoint_timeout: 30s
  max_wal_size: 8GB

workload:
  pgbench: {scale: 2, fillfactor: 80}
  transactions: {write: {builtin: simple-update}}
  clients:
    app: {zone: a, count: 16, rate: 300/s, run: write, connect: main}

observe:
  - servers.main.wal.fpi > 1000
expect:
  - servers.main.checkpoints.timed == 3
  - servers.main.wal.rate.max > 3 * servers.main.wal.rate.min
  # 300/s for 30 s on P = 4,082 pages: P (1 - exp(-9000 / P)) = 3,632 images per cycle, three cycles
  - servers.main.wal.fpi > 0.97 * 3 * 3632
  - servers.main.wal.fpi < 1.03 * 3 * 3632

variants:
  longer:
    title: checkpoint_timeout of 90 s, one cycle instead of three
    set: {postgresql.checkpoint_timeout: 90s}
    expect: [servers.main.checkpoints.timed == 1, servers.main.wal.bytes < 60MB]
  by-volume:
    title: max_wal_size is so small that WAL volume triggers the checkpoints
    set: {postgresql.max_wal_size: 32MB, postgresql.min_wal_size: 32MB}
    expect: [servers.main.checkpoints.requested >= 3, servers.main.wal.bytes > 75MB]
  without-images:
    set: {postgresql.full_page_writes: "off"}
    observe: [servers.main.wal.fpi == 0]
    expect:
      - servers.main.wal.rate.max < 2 * servers.main.wal.rate.min
      - servers.main.wal.bytes < 10MB

claims:
  - id: D5
    says: Full-page writes after each checkpoint amplify writes massively
    source: common advice
    expect:                            # five times the WAL of the same changes without full-page images
      - servers.main.wal.rate.max > 3 * servers.main.wal.rate.min
      - servers.main.wal.bytes > 5 * (servers.main.wal.bytes - servers.main.wal.fpi_bytes)
  - id: pg-docs-fpw-frequency
    says: With full_page_writes, a shorter checkpoint interval increases the volume of WAL
    source: PostgreSQL 18 manual, section 28.5 WAL Configuration
    variant: longer
    expect: [servers.main.wal.bytes < base.servers.main.wal.bytes]
