lock-queue:
  blocks: app
  set:
    workload.transactions.report: SELECT abalance, pg_sleep(20) FROM pgbench_accounts WHERE aid = 1;
    workload.transactions.migrate: ALTER TABLE pgbench_accounts ADD COLUMN note text;
    workload.clients.app: {count: 2, rate: 5/s, run: select-only}
    workload.clients.report: {at: 4s, run: report}
    workload.clients.release: {at: 5s, run: migrate}
  faults: []

idle-transaction:
  blocks: app
  set:
    workload.transactions.edit: "BEGIN;\nLOCK TABLE pgbench_accounts;\n\\sleep 2 s\nCOMMIT;"
    workload.clients.app: {count: 2, rate: 5/s, run: select-only}
    workload.clients.admin: {zone: c, at: 5s, run: edit}
  faults: [{at: 6s, partition: [[c], [a]]}]
