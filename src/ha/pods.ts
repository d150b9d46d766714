import type { Host } from '../hardware/host.ts';
import type { PodState } from './cloudnative-pg/api-server.ts';

/** The pods of one cluster as the Kubernetes API server records them, for services to select. */
export interface Pods {
  /** Returns each pod's role label and readiness, by server name. */
  states(): ReadonlyMap<string, PodState>;
  /** Whether a node receives updates from the API server. */
  areVisibleFrom(host: Host): boolean;
  onChange(listener: () => void): void;
}
