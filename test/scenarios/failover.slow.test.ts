import { judgeFolder } from './bundled.ts';

judgeFolder('failover');
