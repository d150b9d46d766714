/**
 * A backend as a crash target, killed by a fatal signal such as SIGSEGV or SIGKILL. The postmaster
 * then terminates all other children, because shared memory may be corrupt, and runs crash recovery
 * (postmaster.c: HandleChildCrash, restart_after_crash). The choice of backend makes no difference,
 * so the oldest is used. Left out: a backend that exits with a FATAL error and leaves the others
 * running, as session timeouts do.
 */
import type { Host } from '../hardware/host.ts';
import type { ProcessGroup } from '../kernel/index.ts';
import type { Server } from '../postgres/server.ts';
import type { Program } from './world.ts';

export class BackendProgram implements Program {
  readonly host: Host;
  readonly group: ProcessGroup;
  readonly restart = null;
  private readonly server: Server;

  constructor(server: Server) {
    this.server = server;
    this.host = server.host;
    this.group = server.group;
  }

  /** Does nothing if no client is connected. */
  crash(): void {
    const { server } = this;
    const [backend] = [...server.backends].filter(({ process }) => process >= 0);
    if (backend && server.isRunning) server.backendCrashed(backend);
  }

  /** Does nothing: the client reconnects on its own. */
  start(): void {}
}
