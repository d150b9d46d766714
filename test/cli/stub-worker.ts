import { serve } from '../../src/workers/serve.ts';
import { stubModel } from './stub.ts';

serve(stubModel);
