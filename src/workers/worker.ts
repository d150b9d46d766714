import '../run/simulate.ts'; // preload the simulator at thread startup
import { serve } from './serve.ts';
import { model } from './simulator-model.ts';

/** The entry point of simulation threads. */
serve(model);
