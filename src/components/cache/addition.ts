/** A cache as an addition to any topology. */

import { GIB } from '../../hardware/sizes.ts';
import { addSmallHost } from '../wiring/hosting.ts';
import { type Addition, CannotWire } from '../wiring/rules.ts';
import { entriesAt } from '../wiring/values.ts';
import { ADDED_NAME, keysForBuiltIn } from './hit-ratio.ts';

export const addition: Addition = {
  name: 'cache',
  summary: 'a cache for read requests, or with your own SQL for rows by their key',
  comments: { cache: 'The application reads from the cache first, and deletes what it changes.' },
  add(wiring) {
    if (entriesAt(wiring.values, 'cache').length > 0)
      throw new CannotWire('+cache: there is a cache already');
    wiring.addEntry('cache', ADDED_NAME, {
      zone: wiring.zone,
      hardware: addSmallHost(wiring, 'cache', 8 * GIB),
      ...keysForBuiltIn(wiring.values),
      pattern: 'cache-aside',
      invalidate: 'on-write',
      policy: 'allkeys-lru',
      ttl: '60s',
      start: 'warm',
    });
  },
};
