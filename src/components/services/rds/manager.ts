/** Amazon RDS, as a Single-AZ instance, a Multi-AZ DB instance or a Multi-AZ DB cluster. */

import type { Deployment } from '../../../ha/aws/deployment.ts';
import { flowControl } from '../../../ha/aws/flow-control.ts';
import { MultiAzCluster } from '../../../ha/aws/multi-az-cluster.ts';
import { MultiAzInstance } from '../../../ha/aws/multi-az-instance.ts';
import { WithReadReplicas } from '../../../ha/aws/read-replicas.ts';
import { HEALTH_CHECK_FACTS } from '../../../ha/aws/settings.ts';
import { SingleInstance } from '../../../ha/aws/single-instance.ts';
import { MINUTE, type Nanoseconds, SECOND } from '../../../kernel/time.ts';
import { type DurationSpec, mostOf, toDistribution } from '../../../scenario/duration-spec.ts';
import type { Scenario } from '../../../scenario/model.ts';
import {
  duration,
  law,
  name,
  oneOrMore,
  optional,
  section,
  word,
} from '../../../scenario/schema/values.ts';
import { lowering, PRICES } from '../../causes/common.ts';
import { ofDuration } from '../../failures/jitter.ts';
import { OLD_PRIMARY_STOPS, RESTART_DELAY, standbyNamesBy } from '../../managers/helpers.ts';
import type {
  Given,
  Manager,
  ManagerResolving,
  ManagerSite,
  RunningManager,
} from '../../managers/manager.ts';
import type { PhaseText } from '../../outage-causes.ts';
import {
  type AwsSpec,
  buildControlPlane,
  controlHosts,
  healthCheckCause,
  healthCheckDelays,
  healthCheckKeys,
  MISSING_ENDPOINT,
  resolveControlPlane,
  slowHealthCheck,
  withoutCitus,
} from '../control-plane.ts';
import { rdsWiring } from './designs.ts';
import { inferSingleAz, resolveRoles, STANDBYS } from './roles.ts';

const schema = section('rds', {
  deployment: optional(
    word('instance', 'cluster', 'single-az'),
    '`instance`: one unreadable standby on a replicated volume. `cluster`: two readers, ' +
      'one of which must confirm each commit. `single-az`: nothing takes over; default ' +
      'instance, or single-az if `read_replicas` lists every standby',
  ),
  read_replicas: optional(
    oneOrMore(name),
    'the standbys that are read replicas: asynchronous, readable and never promoted; default ' +
      'those after the first (`instance`) or the first two (`cluster`) in file order, or all ' +
      '(`single-az`)',
  ),
  target_standby_apply_lag: optional(
    duration,
    "for `cluster`: the lag of a reader above which flow control slows the writer's commits; " +
      'default 2min',
  ),
  ...healthCheckKeys,
  attachment: optional(
    law,
    'for `instance`: the time from the start of a failover until Postgres starts on the ' +
      "standby's volume; default {min: 14s, max: 30s}",
  ),
});

const sections = { rds: optional(schema, 'run the servers in Amazon RDS, by default as Multi-AZ') };

export interface RdsSpec extends AwsSpec {
  readonly kind: 'rds';
  /** Multi-AZ DB instance, Multi-AZ DB cluster or Single-AZ instance. */
  readonly deployment: 'instance' | 'cluster' | 'single-az';
  /** Time from the failover decision until Postgres starts on the volume's other copy. */
  readonly attachment: DurationSpec;
  /** The standbys that are never promoted. */
  readonly readReplicas: readonly string[];
  /** The replay lag at which a Multi-AZ DB cluster's flow control starts. */
  readonly targetLag: Nanoseconds;
}

/** Returns the scenario's Multi-AZ deployment; null for Single-AZ. */
export function deploymentOf({ brain }: Scenario): RdsSpec | null {
  return brain?.kind === 'rds' && brain.deployment !== 'single-az' ? brain : null;
}

export const rdsManager: Manager<typeof sections, RdsSpec> = {
  name: 'rds',
  wiring: rdsWiring,
  sections,
  synonyms: {
    rds: 'multi_az',
    'rds.deployment': 'multi_az single_az availability high_availability',
    'rds.deployment=single-az': 'single zonal standalone',
    'rds.deployment=instance': 'multi_az',
    'design=rds': 'aws rds_single rds_single_az single_az',
    'design=rds-cluster': 'rds_multi_az_cluster multi_az_cluster rds_multi_az_db_cluster',
    'design=rds-multi-az': 'multi_az rds_ha',
  },
  switchesOver: true,
  hosting: 'service',
  missingEndpoint: MISSING_ENDPOINT,
  imposedSettings: () => standbyNamesBy('RDS'),
  complete: inferSingleAz,
  resolve: resolveRds,
  closedStandbys: ({ idle = [] }) => ({
    names: idle,
    why:
      'the Multi-AZ standby, which takes no connections before a failover; list the standbys ' +
      'that serve reads in rds.read_replicas',
  }),
  clustersObjection: withoutCitus('RDS'),
  isLossless: ({ deployment }) => deployment !== 'single-az',
  build: buildRds,
  recoveryDelays: ({ health, attachment }) => [
    RESTART_DELAY,
    ...healthCheckDelays(health),
    {
      what: 'the volume is attached to the standby (attachment)',
      duration: mostOf(attachment),
      jitter: { promotion: ofDuration(attachment) },
    },
  ],
  causes: (spec) => [
    slowHealthCheck(spec),
    {
      name: 'rds-attachment',
      ...lowering(
        'rds.attachment',
        spec.deployment === 'instance' ? mostOf(spec.attachment) : 0,
        SECOND,
      ),
      harms: ['promotion'],
      why: 'the standby must first attach the volume',
      title: 'a shorter attachment',
      price: PRICES.provider,
    },
  ],
  describePhases(spec) {
    const promotion = promotionCause(spec);
    const failover = { detection: healthCheckCause(spec), promotion };
    return { failover, switchover: { race: OLD_PRIMARY_STOPS, promotion } };
  },
  arbitrary(draw) {
    const settings = draw.settings(HEALTH_CHECK_FACTS);
    const hasChoice = draw.servers > STANDBYS.cluster;
    if (hasChoice && draw.onceIn(2)) {
      const lag = draw.onceIn(3) && { target_standby_apply_lag: `${draw.integer(1, 9)}s` };
      return { rds: { ...settings, deployment: 'cluster', ...lag } };
    }
    const named = hasChoice && draw.onceIn(2) && { read_replicas: ['pg2'] };
    return { rds: { ...settings, deployment: 'instance', ...named } };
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
  const { deployment = 'instance', attachment = ATTACHMENT } = given;
  const { standbys, readReplicas } = resolveRoles(resolving, deployment, given.read_replicas);
  if (deployment !== 'cluster' && given.target_standby_apply_lag !== undefined) {
    const why = 'has no effect: only deployment: cluster has flow control';
    resolving.context.findings.omission(
      'ignored-key',
      'none',
      ['rds', 'target_standby_apply_lag'],
      why,
    );
  }
  if (deployment === 'single-az' && given.attachment !== undefined) {
    const why = 'has no effect: a Single-AZ instance does not fail over';
    resolving.context.findings.omission('ignored-key', 'none', ['rds', 'attachment'], why);
  }
  const idle = deployment === 'instance' ? standbys : [];
  const defaults = deployment === 'instance' ? INSTANCE_HEALTH_CHECK : {};
  return {
    kind: 'rds',
    deployment,
    attachment,
    idle,
    readReplicas,
    targetLag: given.target_standby_apply_lag ?? 2 * MINUTE,
    ...resolveControlPlane(resolving, given, defaults),
  };
}

function buildRds(site: ManagerSite, spec: RdsSpec): RunningManager {
  const replicas = spec.readReplicas.flatMap((name) => site.instances.get(name) ?? []);
  const sources = new Map(
    replicas.map((each) => [each, replicas.find((other) => other === each.upstream) ?? null]),
  );
  return buildControlPlane(site, spec, new WithReadReplicas(deploy(site, spec), sources));
}

function deploy(site: ManagerSite, spec: RdsSpec): Deployment {
  if (spec.deployment === 'single-az') return new SingleInstance();
  const { network, events, leadership } = site;
  const { leader } = leadership;
  const own = new Map([...site.instances].filter(([name]) => !spec.readReplicas.includes(name)));
  if (spec.deployment === 'cluster') {
    network.sim.spawn(flowControl([...own.values()], spec.targetLag));
    return new MultiAzCluster(own, leader);
  }
  const standby = [...own.values()].find((each) => each !== leader)!;
  const observer = controlHosts(site, spec);
  const attachment = toDistribution(spec.attachment);
  return new MultiAzInstance(network, events, leader, standby, observer, attachment);
}

function promotionCause(spec: RdsSpec): PhaseText {
  if (spec.deployment === 'cluster') {
    const why = 'the reader replays the WAL that it has received';
    return { why };
  }
  const why =
    'the replicated volume is attached to the standby (attachment), and Postgres runs crash ' +
    'recovery';
  return { why };
}
