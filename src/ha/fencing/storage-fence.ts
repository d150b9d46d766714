/**
 * Storage fencing: the former primary's volume is detached from its host, so all further writes
 * fail. Force-detaching a cloud volume takes several seconds; a disk array drops the host's
 * reservation key immediately.
 *
 * The fenced host need not be reachable. Left out: reattaching the volume, which is a manual step,
 * so the server stays down for the rest of the run. Source: Amazon EC2 API, DetachVolume with
 * Force; fence-agents: agents/scsi/fence_scsi.py.
 */
import type { Host } from '../../hardware/host.ts';
import { MILLISECOND, type Nanoseconds, SECOND, type Simulation } from '../../kernel/index.ts';
import type { Waiting } from '../patroni/dcs/dcs.ts';
import type { FenceAgent } from './fence-agent.ts';

/** Disk kinds that are cloud volumes. */
const VOLUMES = ['gp2', 'gp3', 'io2'];
/** The time to force-detach a volume: several seconds, though no provider guarantees a figure. */
const DETACH_TIME: Nanoseconds = 6 * SECOND;
/** PREEMPT AND ABORT to a disk array. */
const PREEMPT_TIME: Nanoseconds = 50 * MILLISECOND;

export class StorageFence implements FenceAgent {
  private readonly sim: Simulation;
  private readonly hostOf: (server: string) => Host;
  private readonly onDetach: (host: Host, by: Host) => void;

  constructor(
    sim: Simulation,
    hostOf: (server: string) => Host,
    onDetach: (host: Host, by: Host) => void,
  ) {
    this.sim = sim;
    this.hostOf = hostOf;
    this.onDetach = onDetach;
  }

  *fence(from: Host, server: string): Waiting<boolean> {
    const host = this.hostOf(server);
    const isVolume = VOLUMES.includes(host.disk.spec.kind);
    yield this.sim.hold(isVolume ? DETACH_TIME : PREEMPT_TIME);
    if (!host.disk.isDetached) this.onDetach(host, from);
    host.disk.detach();
    return true;
  }
}
