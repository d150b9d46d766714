name: typed
servers:
  pg1: {}
  pg2: {standby_of: pg1}
steps:
  - {a: CREATE TABLE t (v text);}
  - {power_off: pg2}
  - {a: \c host=pg2}
  - {a: SELECT pg_is_in_recovery();}
  - {heal: pg2}
  - {wait: 30s}
  - {a: \c host=pg2}
  - {a: SELECT pg_is_in_recovery();}
sessions:
  a: pg1
seed: 7
