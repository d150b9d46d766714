title: Does a commit survive the loss of the primary?
duration: 12s
base: {name: async, title: Asynchronous standby}
servers:
  pg1: {}
  pg2: {standby_of: pg1}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients:
    app: {count: 4, rate: 20/s, run: write, connect: pg1}
faults:
  - {at: 3s, cut: {from: pg1, to: pg2}}
  - {at: 6s, power_off: pg1}
  - {at: 7s, promote: pg2}
variants:
  sync:
    title: Synchronous standby
    set: {postgresql.synchronous_standby_names: pg2}

questions:
  loss:
    sides: [async, sync]
    setup: The standby is cut off. Then the primary loses power, and the standby is promoted.
    ask: Which side loses acknowledged commits?
    choices:
      - {text: Both, right_if: [base.commits.lost > 0, variants.sync.commits.lost > 0]}
      - {text: Only the asynchronous one, right_if: [base.commits.lost > 0, variants.sync.commits.lost == 0]}
    moments:
      - {event: fault.began, caption: The standby no longer receives WAL.}
      - {side: async, when: commits.at_risk > 20, caption: Only the primary has these commits.}
      - {event: server.promoted, caption: The standby takes over with the WAL that it has.}
    figures:
      - {label: acknowledged commits lost, metric: commits.lost}
    explanation: A synchronous commit is not acknowledged until the standby has it.
    experiment:
      side: sync
      set: {postgresql.synchronous_commit: local}
      prompt: Stop waiting for the standby. Are commits lost now?
