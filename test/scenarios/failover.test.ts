import { judgeFolder } from './bundled.ts';

judgeFolder('failover', {
  'github-2018 the-day': 90,
  'old-primary-returns base': 27,
  'old-primary-returns no-wal': 24,
  'old-primary-returns reinit': 27,
  'switchover base': 6.5,
  'switchover host-dies': 7.5,
  'switchover postgres-crashes': 6,
  'switchover postgres-hangs': 10,
});
