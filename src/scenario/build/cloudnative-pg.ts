/** Builds a running CloudNativePG cluster, with every pod ready. */
import { ApiServer, type PodState } from '../../ha/cloudnative-pg/api-server.ts';
import { InstanceManager } from '../../ha/cloudnative-pg/instance-manager.ts';
import { Kubelet } from '../../ha/cloudnative-pg/kubelet.ts';
import { Operator } from '../../ha/cloudnative-pg/operator.ts';
import { standbyNames } from '../../ha/cloudnative-pg/standby-names.ts';
import { KubernetesService, SERVICES } from '../../routing/kubernetes-service.ts';
import type { CloudNativePgSpec } from '../ha-manager-model.ts';
import type { HaManager, HaManagerContext } from './ha-managers.ts';

export function buildCloudNativePg(ground: HaManagerContext, spec: CloudNativePgSpec): HaManager {
  const { network, leadership, hosts, instances } = ground;
  const { settings, synchronous } = spec;
  const primary = leadership.leader.server.name;
  const pods = new Map(
    [...instances.keys()].map((name): [string, PodState] => {
      return [name, { isReady: true, role: name === primary ? 'primary' : 'replica' }];
    }),
  );
  const { quorum } = standbyNames(synchronous, primary, pods);
  const state = { currentPrimary: primary, targetPrimary: primary, pods, quorum };
  const host = hosts.get(spec.host)!;
  const api = new ApiServer(network, host, state, settings.nodeMonitorGracePeriod);
  const managers = [...instances.values()].map((instance) => {
    return new InstanceManager(network, api, instance, instances, spec);
  });
  for (const manager of managers) {
    const others = managers.filter((each) => each !== manager);
    const instance = instances.get(manager.name)!;
    new Kubelet(network, api, instance, manager, others, spec);
  }
  const { failoverDelay } = settings;
  const operator = new Operator(network, api, leadership, instances, managers, failoverDelay);
  const addresses = new Map(
    SERVICES.map((name) => {
      return [`cloudnative_pg.${name}`, new KubernetesService(network, api, instances, name)];
    }),
  );
  return {
    startsServers: true,
    addresses,
    restart: (server) => managers.find(({ name }) => name === server)!.restart(),
    switchOver: (to) => operator.switchOver(to),
  };
}
