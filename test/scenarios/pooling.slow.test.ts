import { judgeFolder } from './bundled.ts';

judgeFolder('pooling');
