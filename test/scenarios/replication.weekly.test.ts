import { judgeFolder } from './bundled.ts';

judgeFolder('replication');
