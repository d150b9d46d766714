/** Amazon RDS Multi-AZ, as a DB instance or a DB cluster. */

import { MultiAzCluster } from '../../ha/aws/multi-az-cluster.ts';
import { MultiAzInstance } from '../../ha/aws/multi-az-instance.ts';
import { HEALTH_CHECK_FACTS } from '../../ha/aws/settings.ts';
import { SECOND } from '../../kernel/time.ts';
import { type DurationSpec, mostOf, toDistribution } from '../../scenario/duration-spec.ts';
import { law, optional, section, word } from '../../scenario/schema/values.ts';
import type { Cause } from '../outage-causes.ts';
import {
  type AwsSpec,
  buildControlPlane,
  controlHosts,
  healthCheckCause,
  healthCheckDelays,
  healthCheckKeys,
  MISSING_ENDPOINT,
  resolveControlPlane,
} from './aws.ts';
import { OLD_PRIMARY_STOPS, RESTART_DELAY, standbyNamesBy } from './helpers.ts';
import type { Given, Manager, ManagerResolving, ManagerSite, RunningManager } from './manager.ts';

const schema = section('rds', {
  deployment: optional(
    word('instance', 'cluster'),
    '`instance`: one unreadable standby on a replicated volume. `cluster`: two readers, ' +
      'one of which must confirm each commit; default instance',
  ),
  ...healthCheckKeys,
  attachment: optional(
    law,
    'for `instance`: the time from the start of a failover until Postgres starts on the ' +
      "standby's volume; default {min: 14s, max: 30s}",
  ),
});

const sections = { rds: optional(schema, 'fail over as Amazon RDS Multi-AZ does') };

export interface RdsSpec extends AwsSpec {
  readonly kind: 'rds';
  /** Multi-AZ DB instance or Multi-AZ DB cluster. */
  readonly deployment: 'instance' | 'cluster';
  /** Time from the failover decision until Postgres starts on the volume's other copy. */
  readonly attachment: DurationSpec;
}

export const rds: Manager<typeof sections, RdsSpec> = {
  name: 'rds',
  sections,
  switchesOver: true,
  hosting: 'rds',
  classObjection: ({ deployment }, { name, local }) =>
    deployment === 'cluster' && local === null
      ? `a Multi-AZ DB cluster needs a class with local drives, such as db.r6gd.large, not ${name}`
      : null,
  missingEndpoint: MISSING_ENDPOINT,
  imposedSettings: () => standbyNamesBy('RDS'),
  resolve: resolveRds,
  build: buildRds,
  recoveryDelays: ({ health, attachment }) => [
    RESTART_DELAY,
    ...healthCheckDelays(health),
    { what: 'the volume is attached to the standby (attachment)', duration: mostOf(attachment) },
  ],
  causes(spec) {
    const promotion = promotionCause(spec);
    const failover = { detection: healthCheckCause(spec), promotion };
    return { failover, switchover: { race: OLD_PRIMARY_STOPS, promotion } };
  },
  arbitrary(draw) {
    const deployment = draw.servers === 2 ? 'instance' : 'cluster';
    return { rds: { ...draw.settings(HEALTH_CHECK_FACTS), deployment } };
  },
};

/**
 * The time from "Multi-AZ instance failover started" to "DB instance restarted" in published event
 * logs of failed primaries (github.com/xiangyuzeng, network-routing-issue-report: 17 s; others 14,
 * 26 and 30 s).
 */
const ATTACHMENT = { kind: 'uniform', min: 14 * SECOND, max: 30 * SECOND } as const;

/**
 * For a Multi-AZ instance only the total is documented: "failover times are typically 60-120
 * seconds" (RDS User Guide). The time that the sourced steps do not account for is attributed to
 * detection, which takes 47 to 52 s with this threshold.
 */
const INSTANCE_HEALTH_CHECK = { unreachable_threshold: 10 };

function resolveRds(resolving: ManagerResolving, given: Given<typeof sections>): RdsSpec {
  const { findings } = resolving.context;
  const { deployment = 'instance', attachment = ATTACHMENT } = given;
  const standbys = standbysOf(resolving);
  const wanted = deployment === 'instance' ? 1 : 2;
  if (standbys.length !== wanted) {
    const why =
      `a Multi-AZ DB ${deployment} needs exactly ${wanted} of its servers to have standby_of; ` +
      'found';
    findings.problem(['rds'], `${why} ${standbys.length}`, { atKey: true });
  }
  const idle = deployment === 'instance' ? standbys : [];
  const defaults = deployment === 'instance' ? INSTANCE_HEALTH_CHECK : {};
  return {
    kind: 'rds',
    deployment,
    attachment,
    idle,
    ...resolveControlPlane(resolving.network, given, defaults),
  };
}

function standbysOf({ servers }: ManagerResolving): string[] {
  return [...servers.values()]
    .filter(({ standbyOf }) => standbyOf !== null)
    .map(({ name }) => name);
}

function buildRds(site: ManagerSite, spec: RdsSpec): RunningManager {
  const { network, events, leadership, instances } = site;
  const { leader } = leadership;
  if (spec.deployment === 'cluster') {
    return buildControlPlane(site, spec, new MultiAzCluster(instances, leader));
  }
  const standby = instances.get(spec.idle![0]!)!;
  const observer = controlHosts(site, spec);
  const attachment = toDistribution(spec.attachment);
  const deployment = new MultiAzInstance(network, events, leader, standby, observer, attachment);
  return buildControlPlane(site, spec, deployment);
}

function promotionCause(spec: RdsSpec): Cause {
  if (spec.deployment === 'cluster') {
    const why = 'the reader replays the WAL that it has received';
    return { why, instead: [] };
  }
  const why =
    'the replicated volume is attached to the standby (attachment), and Postgres runs crash ' +
    'recovery';
  const instead = mostOf(spec.attachment) > SECOND ? [['rds.attachment=1s']] : [];
  return { why, instead };
}
