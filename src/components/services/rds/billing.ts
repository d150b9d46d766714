/** The charges for an RDS instance and its storage. */

import { rdsPriceSource } from '../../../hardware/presets/rds.ts';
import { clusterShare } from '../../../hardware/presets/rds-regions.ts';
import type { Charge } from '../../../measure/charges.ts';
import type { HostSpec, Scenario } from '../../../scenario/model.ts';
import { machineCharges } from '../../charges.ts';
import { rdsClassOf } from './classes.ts';
import { deploymentOf } from './manager.ts';
import { RDS_VOLUMES } from './volumes.ts';

/** Each server is billed as one Single-AZ instance, or as a third of a Multi-AZ DB cluster. */
export function serverCharges(host: HostSpec, scenario: Scenario): Charge[] {
  const instance = host.machine.instance && rdsClassOf(host.machine.instance);
  if (instance === null || !isInCluster(host, scenario))
    return machineCharges(host, instance, 'instances', RDS_VOLUMES);
  const share = clusterShare(instance.name, scenario.network.zones.get(host.zone)!.region);
  const member = {
    ...instance,
    hourlyPrice: Number((share * instance.hourlyPrice).toPrecision(6)),
    source: instance.isPriceEstimated
      ? instance.source
      : rdsPriceSource(instance.name, 'a third of a Multi-AZ DB cluster'),
  };
  return machineCharges(host, member, 'instances', RDS_VOLUMES);
}

function isInCluster({ name }: HostSpec, scenario: Scenario): boolean {
  const spec = deploymentOf(scenario);
  const isReplica = (server: string) => scenario.servers.get(server)?.host === name;
  return spec?.deployment === 'cluster' && !spec.readReplicas.some(isReplica);
}
