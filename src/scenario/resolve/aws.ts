import { HEALTH_CHECK_FACTS, type HealthCheckSettings } from '../../ha/aws/settings.ts';
import { MINUTE, SECOND } from '../../kernel/time.ts';
import type { AuroraSpec, RdsSpec } from '../ha-manager-model.ts';
import { withDefaults } from './availability.ts';
import { unknownName } from './context.ts';
import type { Given, Ground } from './ha-managers.ts';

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
/**
 * In the AWS CLI Reference's sample events, "DB instance restarted" follows "Started cross AZ
 * failover" by 11 s (docdb describe-events, the same storage). In a requested failover, Aurora
 * PostgreSQL clients had no writer for 10 to 16 s (zatoima.github.io, "Measuring Aurora PostgreSQL
 * Failover Time"), up to 5 s of which is due to DNS.
 */
const RESTART = { kind: 'uniform', min: 7 * SECOND, max: 12 * SECOND } as const;
/** The default failover tier of an Aurora instance. */
const TIER = 1;
/** Documented as "typically less than 10 minutes"; no lower bound is published. */
const HOST_REPLACEMENT = { kind: 'uniform', min: 5 * MINUTE, max: 10 * MINUTE } as const;
const ZONES = 3;

export function resolveRds(ground: Ground, given: Given<'rds'>): RdsSpec {
  const { findings } = ground.context;
  const { deployment = 'instance', attachment = ATTACHMENT } = given;
  const standbys = standbysOf(ground);
  const wanted = deployment === 'instance' ? 1 : 2;
  if (standbys.length !== wanted) {
    const why =
      `a Multi-AZ DB ${deployment} needs exactly ${wanted} of its servers to have standby_of; ` +
      'found';
    findings.problem(['rds'], `${why} ${standbys.length}`, { atKey: true });
  }
  const idle = deployment === 'instance' ? standbys : [];
  const defaults = deployment === 'instance' ? INSTANCE_HEALTH_CHECK : {};
  return { kind: 'rds', deployment, attachment, idle, ...controlPlane(ground, given, defaults) };
}

export function resolveAurora(ground: Ground, given: Given<'aurora'>): AuroraSpec {
  const { context, servers } = ground;
  const { tiers = {}, restart = RESTART } = given;
  const { host_replacement: hostReplacement = HOST_REPLACEMENT } = given;
  for (const name of Object.keys(tiers)) {
    if (servers.has(name)) continue;
    unknownName(context, ['aurora', 'tiers', name], name, 'a server', servers.keys());
  }
  const storageZones = [...ground.zones].slice(0, ZONES);
  if (storageZones.length < ZONES) {
    const why = `needs ${ZONES} zones for its storage, but the network has`;
    context.findings.problem(['aurora'], `${why} ${storageZones.length}`, { atKey: true });
  }
  const plane = controlPlane(ground, given);
  const storage = storageZones.map((zone) => ({ use: 'storage', zone }));
  return {
    kind: 'aurora',
    ...plane,
    machines: [...plane.machines, ...storage],
    storageZones,
    restart,
    hostReplacement,
    tiers: new Map([...servers.keys()].map((name) => [name, tiers[name] ?? TIER])),
  };
}

function standbysOf({ servers }: Ground): string[] {
  return [...servers.values()]
    .filter(({ standbyOf }) => standbyOf !== null)
    .map(({ name }) => name);
}

/** Places the control plane in three zones. With fewer it uses the last, away from the writer. */
function controlPlane(ground: Ground, given: Given<'rds'> | Given<'aurora'>, defaults = {}) {
  const all = [...ground.zones];
  const zones = all.length < ZONES ? all.slice(-1) : all.slice(0, ZONES);
  const health = withDefaults<HealthCheckSettings>(HEALTH_CHECK_FACTS, given, defaults);
  const machines = zones.map((zone) => ({ use: 'aws', zone }));
  return { zones, health, switchesOver: true, machines };
}
