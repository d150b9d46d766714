import { judgeFolder } from './bundled.ts';

judgeFolder('sizing');
