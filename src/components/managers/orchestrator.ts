/** Orchestrator, the topology manager of MySQL. */

import { PROMOTION_RULES, type PromotionRule } from '../../ha/orchestrator/candidates.ts';
import { Orchestrator, RECOVERY_POLL } from '../../ha/orchestrator/orchestrator.ts';
import { ORCHESTRATOR_FACTS, type OrchestratorSettings } from '../../ha/orchestrator/settings.ts';
import type { Nanoseconds } from '../../kernel/time.ts';
import type { Scenario } from '../../scenario/model.ts';
import { unknownName } from '../../scenario/resolve/context.ts';
import { warnUnused, withDefaults } from '../../scenario/resolve/tool-settings.ts';
import {
  type Descriptions,
  name,
  named,
  oneOrMore,
  optional,
  section,
  settingsShape,
  text,
  unused,
  word,
} from '../../scenario/schema/values.ts';
import { writeDuration } from '../../scenario/units.ts';
import { ORCHESTRATOR_KEYS } from '../../unmodelled/orchestrator.ts';
import { plainNames } from '../../unmodelled/tool-rules.ts';
import { ofTimers } from '../failures/jitter.ts';
import { freeHostName } from '../free-hosts.ts';
import type { PhaseTexts } from '../outage-causes.ts';
import { NEW_TIMELINE, OLD_PRIMARY_STOPS, RESTART_DELAY } from './helpers.ts';
import type {
  Given,
  HaManagerNeeds,
  Manager,
  ManagerResolving,
  ManagerSite,
  RunningManager,
} from './manager.ts';
import { listCauses } from './orchestrator-causes.ts';

const SETTINGS: Descriptions = {
  InstancePollSeconds: 'how often every server is polled',
  ReasonableInstanceCheckSeconds: 'how long a poll may take before the server is unreachable',
  RecoveryPeriodBlockSeconds: 'how long a recovery blocks further automatic recoveries',
  ReasonableMaintenanceReplicationLagSeconds:
    'the most lag that the target of a graceful takeover may have',
  PreventCrossDataCenterMasterFailover: "promote only a server in the failed primary's zone",
  PreventCrossRegionMasterFailover: "promote only a server in the failed primary's region",
};

const schema = section('orchestrator', {
  nodes: optional(
    oneOrMore(name),
    'the zones of its nodes, of which a majority must reach each other; default one node in the ' +
      'first zone',
  ),
  RecoverMasterClusterFilters: optional(
    oneOrMore(text),
    "`'*'` or the clusters, by first primary, that fail over automatically; default none",
  ),
  RecoverIntermediateMasterClusterFilters: optional(
    oneOrMore(text),
    "`'*'` or the clusters in which the replicas of a dead replica are moved; " + 'default none',
  ),
  ...settingsShape(ORCHESTRATOR_FACTS, SETTINGS),
  ...unused(plainNames(ORCHESTRATOR_KEYS)),
  promotion_rules: optional(
    named(word(...PROMOTION_RULES)),
    'the promotion rule of single servers, by name; a server that is not listed is neutral',
  ),
});

const sections = {
  orchestrator: optional(
    schema,
    "run the servers under MySQL's Orchestrator, with these settings of orchestrator.conf.json",
  ),
};

export interface OrchestratorSpec extends HaManagerNeeds {
  readonly kind: 'orchestrator';
  /** The zone of each node. */
  readonly zones: readonly string[];
  readonly settings: OrchestratorSettings;
  /** The clusters, by first primary, in which a dead primary is replaced automatically. */
  readonly recoversPrimary: readonly string[];
  /** The clusters in which the replicas of a dead replica are moved automatically. */
  readonly recoversIntermediates: readonly string[];
  readonly rules: ReadonlyMap<string, PromotionRule>;
  /** The longest wal_receiver_timeout of a server, which stands for replica_net_timeout. */
  readonly replicaTimeout: Nanoseconds;
}

export const orchestrator: Manager<typeof sections, OrchestratorSpec> = {
  name: 'orchestrator',
  wiring: { section: 'orchestrator', leavesStandbyNames: true },
  sections,
  switchesOver: true,
  resolve: resolveOrchestrator,
  build: buildOrchestrator,
  causes: listCauses,
  recoveryDelays: ({ settings, replicaTimeout }) => [
    RESTART_DELAY,
    { what: 'replicas give up on the primary (wal_receiver_timeout)', duration: replicaTimeout },
    {
      what: 'Orchestrator polls the servers (InstancePollSeconds)',
      duration:
        settings.InstancePollSeconds + settings.ReasonableInstanceCheckSeconds + RECOVERY_POLL,
      jitter: { detection: ofTimers(settings.InstancePollSeconds, RECOVERY_POLL) },
    },
  ],
  describePhases: (spec) => ({
    failover: failoverCauses(spec),
    switchover: { race: OLD_PRIMARY_STOPS, promotion: NEW_TIMELINE },
  }),
  outlasts: ['partition'],
  arbitrary: (draw) => ({
    orchestrator: {
      nodes: draw.onceIn(2) ? [...new Set(draw.zones)] : [draw.oneOf(draw.zones)],
      RecoverMasterClusterFilters: ['*'],
      InstancePollSeconds: draw.integer(1, 5),
      RecoveryPeriodBlockSeconds: draw.integer(1, 9),
    },
  }),
};

function resolveOrchestrator(
  { context, servers, hosts }: ManagerResolving,
  given: Given<typeof sections>,
): OrchestratorSpec {
  const path = ['orchestrator'];
  const { findings } = context;
  warnUnused(context, path, given, ORCHESTRATOR_KEYS);
  const zones = (given.nodes ?? [undefined]).map((zone) => hosts.zone([...path, 'nodes'], zone));
  if (given.nodes?.some((zone, index, all) => all.indexOf(zone) < index))
    findings.problem([...path, 'nodes'], 'lists a zone twice; give each node a zone of its own');
  const rules = new Map(Object.entries(given.promotion_rules ?? {}));
  for (const server of rules.keys()) {
    const at = [...path, 'promotion_rules', server];
    if (!servers.has(server)) unknownName(context, at, server, 'a server', servers.keys());
  }
  const members = [...servers.values()];
  const clusters = [...new Set(members.map(({ primary }) => primary))];
  const matches = (key: `Recover${'' | 'Intermediate'}MasterClusterFilters`) =>
    (given[key] ?? []).flatMap((filter) => {
      if (filter === '*' || filter === '.*') return clusters;
      const why = `patterns are not supported; write '*' or a primary, such as ${clusters[0]}`;
      if (!clusters.includes(filter)) findings.problem([...path, key], why);
      return [filter];
    });
  if (given.RecoverMasterClusterFilters === undefined) {
    const why = "never fails over by default; add RecoverMasterClusterFilters: ['*']";
    findings.warning('likely-mistake', path, why, { atKey: true });
  }
  return {
    kind: 'orchestrator',
    machines: zones.map((zone) => ({ use: 'orchestrator', zone, isBilled: true })),
    zones,
    settings: withDefaults<OrchestratorSettings>(ORCHESTRATOR_FACTS, given),
    recoversPrimary: matches('RecoverMasterClusterFilters'),
    recoversIntermediates: matches('RecoverIntermediateMasterClusterFilters'),
    rules,
    replicaTimeout: Math.max(0, ...members.map(({ settings }) => settings.wal_receiver_timeout)),
  };
}

function buildOrchestrator(
  { network, leadership, hosts, instances }: ManagerSite,
  { zones, settings, rules, recoversPrimary, recoversIntermediates }: OrchestratorSpec,
  scenario: Scenario,
): RunningManager {
  const servers = new Map(
    [...instances].map(([name, { server }]) => {
      const { name: dataCenter, region } = scenario.network.zones.get(server.host.zone)!;
      return [name, { dataCenter, region, rule: rules.get(name) ?? 'neutral' }] as const;
    }),
  );
  const nodes = zones.map((zone) => hosts.get(freeHostName('orchestrator', zone))!);
  const { primary } = scenario.servers.get(leadership.leader.server.name)!;
  const service = new Orchestrator(
    { network, leadership, instances, servers, settings },
    {
      hosts: nodes,
      recoversPrimary: recoversPrimary.includes(primary),
      recoversIntermediates: recoversIntermediates.includes(primary),
    },
  );
  return { startsServers: false, switchOver: (to) => service.requestTakeover(to) };
}

function failoverCauses({ settings, replicaTimeout }: OrchestratorSpec): PhaseTexts {
  const { InstancePollSeconds: poll } = settings;
  return {
    detection: {
      why:
        `Orchestrator polls every InstancePollSeconds (${writeDuration(poll)}) and waits until ` +
        'the replicas have lost the primary too, which for a silent host takes ' +
        'wal_receiver_timeout ' +
        `(${writeDuration(replicaTimeout)})`,
    },
    race: {
      why: 'a preferred replica first catches up with the most advanced one',
    },
  };
}
