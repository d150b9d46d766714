import '../run/simulate.ts'; // preload the simulator at thread startup
import { model } from './pgherd.ts';
import { serve } from './serve.ts';

/** The entry point of simulation threads. */
serve(model);
