/** Why real runs differ from today's model. CI fails on a difference that is not listed here. */

export interface Cause {
  readonly why: string;
  /** Set if no real run of some of its rows has a predicted outcome. */
  readonly changesOutcome?: true;
  /** Set if the model calls one of its real runs safe that was not. */
  readonly hidesHarm?: true;
  /** The rows that it explains, each with the seconds by which its closest downtime is missed. */
  readonly rows: Readonly<Record<string, number>>;
}

export const CAUSES: readonly Cause[] = [
  {
    why: `Programs started slowly on the busy machine. Starting Postgres through Patroni took up to
      3 s, and a step of pg_auto_failover up to 3 s, where the model takes a second at most.`,
    rows: {
      '1-25': 2.1,
      '1-58': 1.8,
      '1-84': 3.3,
      '1-91': 1.3,
      '1-114': 0.8,
      'auto-failover-timelines': 3,
    },
  },
  {
    why: `Patroni 3.0.2 takes the leader key back if it reads a stale etcd member just after a
      partition has healed, which loses commits even in synchronous mode. The real member often
      catches up first, so the model predicts this loss too often.`,
    changesOutcome: true,
    rows: { '1-21': 0, '1-121': 0, 'demotion-in-a-thread': 0 },
  },
  {
    why: `pg_autoctl 2.0 does not wait for the Postgres that it starts for crash recovery to exit
      (postgres_maybe_do_crash_recovery). pg_rewind then sometimes fails, and the former primary
      does not rejoin. The model lacks this race.`,
    changesOutcome: true,
    rows: { '1-129': 0, '2-41': 0 },
  },
  {
    why: `repmgr refuses a switchover if the standby is missing from the primary's
      pg_stat_replication.
      The model asks the standby, which has not yet noticed that the primary has rebooted. It
      therefore begins a switchover that leaves no primary.`,
    changesOutcome: true,
    rows: { '2-23': 72.1 },
  },
  {
    why: `pg_autoctl stalled after its Postgres was killed several times within a second, probably
      because it took a dead postmaster for a running one. The model starts Postgres again at once,
      so its downtime is too short.`,
    rows: { 'auto-failover-crashes': 8.2 },
  },
  {
    why: `The source of a pg_rewind lost power during the copy, and the real pg_rewind waited until
      the end of the run. The model's rewind of so little data has finished by then.`,
    rows: { '1-101': 0 },
  },
  {
    why: `The model holds a resumed primary writable for over a second here, and the real one had
      stopped after a tenth of that. Three faults fall within half a second.`,
    changesOutcome: true,
    rows: { '1-140': 0 },
  },
  {
    why: `The kernel gave up connecting a few seconds later than the model's 131 s. In one run the
      second repmgrd was still blocked at the end.`,
    rows: { 'repmgr-query-check': 2 },
  },
  {
    why: `In the first run, the repmgrd daemons had started together and polled in step. Otherwise
      the later one finds its sibling's walreceiver enabled again, and waits for 30 s
      (do_primary_failover), as in the model and in the repeat, whose daemons were staggered.`,
    rows: { '3-9': 0 },
  },
  {
    why: `After a partition, Pgpool-II's two watchdog leaders had to reconnect, and met only at the
      next beacon, which is sent every 10 s (watchdog_state_machine_coordinator). The model does not
      wait for the new connection, so the one that can still write gives way too early.`,
    rows: { '5-2': 4.5 },
  },
  {
    why: `Pgpool-II's follow script ran slowly on the busy machine. It has no sleeps, and spends its
      time in pg_rewind and in ssh logins. In the first run, it took 8 s for one standby, and was
      still running when the new primary lost power. Pgpool-II then kept that server as its primary
      (find_primary_node_repeatedly), as the model does if the power fails during its script of 2 s
      for each standby. In the repeat, it took 5 s and 4 s, and ended as today's model does.`,
    rows: { '5-11': 0 },
  },
];

export const causeOf = (id: string): Cause | undefined => CAUSES.find(({ rows }) => id in rows);
