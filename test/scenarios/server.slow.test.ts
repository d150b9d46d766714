import { judgeFolder } from './bundled.ts';

judgeFolder('server');
