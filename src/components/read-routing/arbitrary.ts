/** Generates a route whose reads go to standbys, directly or through an endpoint. */
import type { Generated } from '../component.ts';

/** The endpoint for reads that comes with each endpoint for writes. */
const READERS: Readonly<Record<string, string>> = {
  'haproxy.primary': 'haproxy.replica',
  'cloudnative_pg.rw': 'cloudnative_pg.ro',
  'dns.primary': 'dns.readers',
};

export const generatedRoute: Generated = {
  isInFront: true,
  sections(draw, ways) {
    if (ways.length === 0 || draw.servers < 2 || !draw.onceIn(3)) return {};
    const standbys = Array.from({ length: draw.servers - 1 }, (_, i) => `pg${i + 2}`);
    const server = draw.oneOf([...standbys, ...ways.flatMap((way) => READERS[way] ?? [])]);
    const poolers = ['pgbouncer', 'odyssey'].filter((each) => ways.includes(`${each}.main`));
    const pooler = draw.oneOf([undefined, ...poolers]);
    const mode = { [pooler === 'odyssey' ? 'pool' : 'pool_mode']: 'transaction' };
    const split = {
      writes: draw.oneOf(ways),
      reads: [pooler ? `${pooler}.reader` : server, ...draw.oneOf([[], standbys])],
      balance: draw.oneOf(['random', 'round-robin', 'nearest']),
      read_your_writes: draw.oneOf(['none', 'lsn', { window: '1s' }]),
      ...(standbys.includes(server) && draw.onceIn(2) && { max_lag: '1s' }),
    };
    return {
      ...(server === 'dns.readers' && { dns: { readers: { readers: standbys, ttl: '1s' } } }),
      ...(pooler && { [pooler]: { reader: { server, ...mode } } }),
      routing: { split },
    };
  },
  clientKeys(topology) {
    if (!('routing' in topology)) return {};
    // Only a sharded topology has a `workload`, and rereads are not routed to their shard.
    return { connect: 'routing.split', ...(!('workload' in topology) && { reread: '50%' }) };
  },
};
