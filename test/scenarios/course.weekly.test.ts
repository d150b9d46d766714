import { judgeFolder } from './bundled.ts';

judgeFolder('course');
