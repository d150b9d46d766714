/** The keys of Kubernetes' own types, which several operators embed, and the means to list keys. */
import { type GapEffect, harmless } from '../../../unmodelled/effects.ts';
import { type KeyGroup, KeyTable } from '../../../unmodelled/key-table.ts';
import { CREATION, FILE } from '../../../unmodelled/tool-rules.ts';
import type { LeftoverKind } from '../../unread/leftovers.ts';
import { group, paths } from '../unread-keys.ts';
import type { ResourceKeys } from './keys.ts';

export type Warning = readonly [LeftoverKind | 'none', string];

/** A part of a resource's keys. Each text is a list that `paths` splits. */
export interface Part {
  readonly read?: string;
  readonly warned?: readonly (readonly [text: string, Warning])[];
  readonly groups?: readonly KeyGroup[];
}

/** `unknown` is the effect of a key that no part lists. */
export function joined(unknown: GapEffect, ...parts: readonly Part[]): ResourceKeys {
  const warnings = parts.flatMap(({ warned = [] }) => warned);
  return {
    read: parts.flatMap(({ read = '' }) => paths(read)),
    warned: Object.fromEntries(
      warnings.flatMap(([text, warning]) => paths(text).map((path) => [path, warning])),
    ),
    table: new KeyTable(
      unknown,
      parts.flatMap(({ groups = [] }) => groups),
    ),
  };
}

/** The disk is an assumption of the scenario. */
export const DISK: Warning = [
  'none',
  'does not show how fast or how durable the disk is; set hardware.db.disk',
];

function below(parents: string, keys: string): string {
  return paths(parents)
    .map((parent) => `${parent}: ${keys}`)
    .join('\n');
}

/** The keys of the ResourceRequirements at `parents`. */
export function requirements(parents: string): Part {
  return {
    read: below(parents, 'limits requests'),
    groups: [group(harmless('it only asks for devices'), below(parents, 'claims'))],
  };
}

/** The keys of the PersistentVolumeClaims at `parents`. */
export function claims(parents: string): Part {
  return {
    read: below(parents, 'resources.requests resources.limits'),
    warned: [[below(parents, 'storageClassName volumeAttributesClassName'), DISK]],
    groups: [
      group(FILE, below(parents, 'accessModes volumeMode volumeName selector')),
      group(CREATION, below(parents, 'dataSource dataSourceRef')),
    ],
  };
}

const SELECTS = harmless('it only refines which pods or nodes a rule counts');

/** The keys of the PodAntiAffinities at `parents`. */
export function antiAffinities(parents: string): Part {
  const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';
  const terms = below(
    parents,
    `requiredDuringSchedulingIgnoredDuringExecution ${preferred}.podAffinityTerm`,
  );
  const refining = 'namespaces namespaceSelector matchLabelKeys mismatchLabelKeys';
  return {
    read: `${below(terms, 'topologyKey labelSelector')}\n${below(parents, `${preferred}.weight`)}`,
    groups: [group(SELECTS, below(terms, refining))],
  };
}

/** The keys of the TopologySpreadConstraints at `parents`. */
export function spreads(parents: string): Part {
  const refining = 'matchLabelKeys minDomains nodeAffinityPolicy nodeTaintsPolicy';
  return {
    read: below(parents, 'maxSkew topologyKey whenUnsatisfiable labelSelector'),
    groups: [group(SELECTS, below(parents, refining))],
  };
}

/** The keys of the liveness probe at `parent`. */
export function probe(parent: string): Part {
  return {
    read: `${parent}: periodSeconds failureThreshold terminationGracePeriodSeconds`,
    groups: [
      group(
        harmless("it is taken to ask Patroni's REST API"),
        `${parent}: httpGet successThreshold`,
      ),
      group(harmless('it acts only when a container starts'), `${parent}.initialDelaySeconds`),
      group({ gap: 'failover' }, `${parent}: exec tcpSocket grpc timeoutSeconds`),
    ],
  };
}
