/**
 * A pageserver's host and the cost of a GetPage@LSN request on it: CPU time for the request and for
 * each replayed record, and one disk read for each layer file, issued together.
 */
import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import type { Nanoseconds } from '../../kernel/index.ts';
import { HEADER_BYTES, transmit } from './channel.ts';
import type { Reconstruction } from './layers.ts';
import type { NeonSettings } from './settings.ts';

export class Pageserver {
  readonly host: Host;
  private readonly network: Network;
  private readonly settings: NeonSettings;
  /** The time at which each core has finished the requests given to it. */
  private readonly coreFreeAt: Float64Array;

  constructor(network: Network, host: Host, settings: NeonSettings) {
    this.network = network;
    this.host = host;
    this.settings = settings;
    this.coreFreeAt = new Float64Array(Math.max(1, Math.floor(host.cores)));
  }

  /** Whether requests from `client` arrive and their responses return. */
  isReachableFrom(client: Host): boolean {
    const { network, host } = this;
    return network.path(client, host).open && network.path(host, client).open;
  }

  /** Serves a request for `count` adjacent pages. Returns the time at which `client` has them. */
  getPages(client: Host, count: number, { deltas, files }: Reconstruction): Nanoseconds {
    const { network, host, settings } = this;
    const { now } = network.sim;
    const there = transmit(network.path(client, host), HEADER_BYTES) - now;
    let read = now;
    for (let file = 0; file < files; file++) {
      read = Math.max(read, host.disk.submit('read', (file === 0 ? count : 1) * PAGE_BYTES));
    }
    const cpu = this.compute(count * settings.getpage_time + deltas * settings.redo_time);
    const back = transmit(network.path(host, client), HEADER_BYTES + count * PAGE_BYTES) - now;
    return read + there + cpu + back;
  }

  /** Queues CPU work on the core that is free first. Returns the time until it is done. */
  private compute(time: Nanoseconds): Nanoseconds {
    const { coreFreeAt } = this;
    const { now } = this.network.sim;
    let core = 0;
    for (let i = 1; i < coreFreeAt.length && coreFreeAt[core]! > now; i++) {
      if (coreFreeAt[i]! < coreFreeAt[core]!) core = i;
    }
    coreFreeAt[core] = Math.max(now, coreFreeAt[core]!) + time;
    this.host.cpu.occupyAny(time);
    return coreFreeAt[core]! - now;
  }
}
