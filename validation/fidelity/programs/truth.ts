/** Measures a blind program's reads with a small cache. */
import { setTimeout as sleep } from 'node:timers/promises';
import { completedBy, type Load } from './load.ts';
import { withSite } from './prepare.ts';
import type { Program } from './program.ts';
import type { Truth } from './records.ts';
import { APP } from './site.ts';

const SMALL_CACHE_SECONDS = { warmUp: 6, measured: 12 };

/** Returns null unless the program is a blind test. */
export async function measureTruth(name: string, program: Program): Promise<Truth | null> {
  if (program.blind === undefined) return null;
  const { smallSharedBuffers } = program.blind;
  return {
    smallSharedBuffers,
    readsPerRequest: await readsWith(smallSharedBuffers, name, program),
  };
}

function readsWith(sharedBuffers: string, name: string, program: Program): Promise<number> {
  return withSite(name, { shared_buffers: sharedBuffers }, async (site) => {
    const after = async (seconds: number, load: Load) => {
      await sleep(1000 * seconds);
      const reads = site.server.sql(APP, 'SELECT sum(shared_blks_read) FROM pg_stat_statements');
      return { reads: Number(reads), requests: completedBy(load) };
    };
    const load = await program.start(site, program.rate);
    try {
      const first = await after(SMALL_CACHE_SECONDS.warmUp, load);
      const last = await after(SMALL_CACHE_SECONDS.measured, load);
      return (last.reads - first.reads) / (last.requests - first.requests);
    } finally {
      await load.stop();
    }
  });
}
