import type { Nanoseconds } from '../../kernel/time.ts';
import type { Observed } from '../observed.ts';

const PRIMARY_FRONTEND = 0;

/** Tracks since when each route (HAProxy or an address) has pointed to a server. */
export class Routes {
  private readonly run: Observed;
  /** Per server, since when HAProxy's primary frontend has routed to it; -1 if it does not. */
  private readonly upSince: Nanoseconds[];

  constructor(run: Observed) {
    const { ha, instances } = run;
    this.run = run;
    this.upSince = instances.map(() => -1);
    if (!run.isProxied) return;
    ha.routed.observe((at, frontend, server, up) => {
      if (frontend === PRIMARY_FRONTEND) this.upSince[server] = up === 1 ? at : -1;
    });
  }

  /**
   * When the first route reached a server that became writable at `writableAt`. Call after a write
   * has succeeded; if no route points to the server, clients connected directly.
   */
  openedAt(server: number, writableAt: Nanoseconds): Nanoseconds {
    const routes = this.routesTo(server);
    return routes.length === 0 ? writableAt : Math.max(writableAt, Math.min(...routes));
  }

  /** Like `openedAt`, before any write has succeeded. Null if no route points to the server yet. */
  openedSoFar(server: number, writableAt: Nanoseconds): Nanoseconds | null {
    const { isProxied, addresses } = this.run;
    const areThere = isProxied || addresses.length > 0;
    if (areThere && this.routesTo(server).length === 0) return null;
    return this.openedAt(server, writableAt);
  }

  /** The start time of each route that currently points to a server. */
  private routesTo(server: number): Nanoseconds[] {
    const { addresses, instances } = this.run;
    const { host } = instances[server]!.server;
    const routes = addresses.flatMap((address) => address.leadsSince(host) ?? []);
    if (this.upSince[server]! >= 0) routes.push(this.upSince[server]!);
    return routes;
  }
}
