import { judgeFolder } from './bundled.ts';

judgeFolder('sharding');
