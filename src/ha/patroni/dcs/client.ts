/** An agent's DCS client, which tries the DCS members in turn until one replies. */
import type { Host } from '../../../hardware/host.ts';
import type { Network } from '../../../hardware/network.ts';
import { call } from '../../../hardware/service.ts';
import type { Nanoseconds, Random } from '../../../kernel/index.ts';
import type { Request, Response } from '../../etcd/index.ts';
import type { PatroniSettings } from '../../patroni-settings.ts';
import type { StoreServer } from '../../stores/node.ts';
import type { Interpreter } from '../interpreter.ts';
import type { Waiting } from './dcs.ts';

/** `failed`: no member replied in time. The request may still have been applied. */
export type DcsOutcome = Response | 'failed';

/** The agent's host and the DCS members that it can use. */
export interface ClientOptions {
  readonly network: Network;
  readonly host: Host;
  readonly python: Interpreter;
  readonly servers: readonly StoreServer[];
  readonly settings: PatroniSettings;
  readonly random: Random;
}

export abstract class StoreClient {
  readonly options: ClientOptions;
  /** Called when the client switches to another member. */
  onMove: () => void = () => undefined;
  /** The index of the member last used, which is tried first. */
  protected base = 0;

  constructor(options: ClientOptions) {
    this.options = options;
    this.reset();
  }

  /** The member last used. */
  get server(): StoreServer {
    return this.options.servers[this.base]!;
  }

  /** Picks a random member, as a restarted agent does by shuffling its list. */
  reset(): void {
    const { random, servers } = this.options;
    this.base = random.integer(0, servers.length - 1);
  }

  /** Sends a request. With `retrying` false, only the member last used is tried. */
  abstract request(request: Request, retrying?: boolean): Waiting<DcsOutcome>;

  /**
   * Makes one attempt. An unreachable member times out after `connecting`. If a connection is
   * already open (`connecting` is null), the client cannot tell that the member is unreachable and
   * waits for the full `timeout`.
   */
  protected *attempt(
    index: number,
    request: Request,
    timeout: Nanoseconds,
    connecting: Nanoseconds | null,
  ) {
    const { network, host, python, servers } = this.options;
    const server = servers[index]!;
    const reachable = server.host.state === 'up' && network.path(host, server.host).open;
    const stands = reachable || connecting === null;
    const deadline = network.sim.now + (stands ? timeout : connecting);
    yield python.does('request');
    const reply = yield* call(network, host, server, request, deadline);
    const connected = reply.outcome !== 'refused' && stands;
    return { response: reply.outcome === 'answered' ? reply.answer : null, connected };
  }

  protected moveTo(index: number): void {
    if (index === this.base) return;
    this.base = index;
    this.onMove();
  }
}

/** Errors after which Patroni's clients try another member. */
export function isTransient(response: Response): boolean {
  if (response.type !== 'error') return false;
  return response.error !== 'lease-not-found' && response.error !== 'lease-exists';
}
