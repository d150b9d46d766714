/**
 * failsafe_mode: a primary that cannot reach the DCS stays primary as long as every member listed
 * in `/failsafe` accepts it in each cycle. A member that accepts treats it as the leader for ttl
 * (ha.py: Failsafe, check_failsafe_topology, update_failsafe).
 */
import type { Nanoseconds } from '../../kernel/index.ts';
import type { PatroniAgent } from './agent.ts';
import type { ClusterView } from './cluster.ts';
import { FAILSAFE } from './keys.ts';

export class Failsafe {
  /** `/failsafe` as last read or written. */
  topology: readonly string[] | null = null;
  private posted: { readonly name: string; readonly at: Nanoseconds } | null = null;
  private written = '';
  private readonly agent: PatroniAgent;

  constructor(agent: PatroniAgent) {
    this.agent = agent;
  }

  /** The member that posted /failsafe to this one within the last ttl, or null. */
  get leader(): string | null {
    const { posted, agent } = this;
    if (posted === null) return null;
    return agent.now < posted.at + agent.settings.ttl ? posted.name : null;
  }

  /** Handles POST /failsafe. Returns whether the sender may stay primary; a primary refuses. */
  accepts(name: string): boolean {
    const { agent } = this;
    if (agent.instance.server.state === 'primary') return false;
    this.posted = { name, at: agent.now };
    return true;
  }

  /** Discards the last POST, when this member is promoted or renews the leader key. */
  reset(): void {
    this.posted = null;
  }

  notice(view: ClusterView): void {
    if (view.failsafe !== null) this.topology = view.failsafe;
  }

  /** Writes the member list to `/failsafe` if it has changed. Called on each renewal. */
  *publish(view: ClusterView) {
    const { agent } = this;
    if (!agent.settings.failsafe_mode) return;
    const members = [...view.members.values()].filter(({ apiHost }) => apiHost !== null);
    const names = members.map(({ name }) => name);
    const topology = names.includes(agent.name) ? names : [...names, agent.name];
    const value = JSON.stringify(topology);
    if (value === this.written || value === JSON.stringify(view.failsafe)) return;
    if ((yield* agent.dcs.write(FAILSAFE, value)) !== true) return;
    this.written = value;
    this.topology = topology;
  }
}
