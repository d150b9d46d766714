/** Draws faults of every kind, including those that no topology is expected to survive. */
import { z } from 'zod';
import { FAULT_NAMES, FAULTS, refusalOf } from '../../src/components/faults/catalog.ts';
import { POOLER_COMMANDS } from '../../src/pooling/pooler.ts';
import { faultTargetsOf, type PlainFault, reschedule } from '../../src/run/reschedule.ts';
import type { FaultKind } from '../../src/scenario/catalog-types.ts';
import type { Scenario } from '../../src/scenario/model.ts';
import { type Choices, onceIn, oneOf, scaled } from '../../src/testing/choices.ts';
import { drawValue, Names, type ValueSchema } from '../../src/testing/draw-value.ts';

const SHAPES = new Map(
  FAULTS.map(({ kind, schema }) => [
    kind,
    z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as ValueSchema,
  ]),
);

/** Kinds that start a failover are drawn more often, so that other faults meet one in progress. */
const KINDS: readonly FaultKind[] = [
  ...FAULT_NAMES,
  ...(['crash', 'power_off', 'partition', 'pause', 'switchover', 'restart'] as const),
  ...(['crash', 'power_off', 'patronictl', 'restore', 'promote'] as const),
];

type Draw = (choices: Choices, server: string) => unknown;

/** Arguments that a schema cannot describe, and sizes small enough to keep a case cheap. */
const ARGUMENTS: Partial<Record<FaultKind, Draw>> = {
  agent_check: (choices, target) => ({
    target,
    says: oneOf(choices, ['drain', 'maint', 'down', 'up', '0%', '50%', 'maxconn:1']),
  }),
  bulk_load: (choices, target) => ({ target, size: `${scaled(choices, 1, 8)}MB` }),
  connection_storm: (choices, target) => ({ target, count: scaled(choices, 1, 120), over: '1s' }),
  drop_slot: (choices, target) => ({ target, slot: oneOf(choices, ['feed', 'pg2', 'pg3']) }),
  lost_commit_reply: (_, server) => server,
  pooler_command: (choices, server) => ({
    target: 'pgbouncer.main',
    ...oneOf(choices, [
      ...POOLER_COMMANDS.map((command) => ({ command })),
      { command: 'reload', server },
    ]),
  }),
  resize: (_, target) => ({ target, hardware: 'small' }),
};

/** Forms that are drawn half of the time, in place of the schema's. */
const VARIANTS: Partial<Record<FaultKind, Draw>> = {
  cancel_queries: (_, target) => ({ target, waiting_for: 'SyncRep' }),
  patronictl: (choices, server) => ({
    [oneOf(choices, ['failover', 'restart', 'reinit', 'switchover'])]: server,
  }),
  reload: (choices, target) => ({
    target,
    postgresql: { synchronous_standby_names: oneOf(choices, ['', '*', 'ANY 2 (*)']) },
  }),
  restart: (choices, target) => ({
    target,
    postgresql: {
      [oneOf(choices, ['max_wal_senders', 'max_connections'])]: oneOf(choices, [8, 20, 200]),
    },
  }),
  switchover: () => ({}),
};

export interface FaultOptions {
  /** Further targets. */
  readonly targets?: readonly string[];
  /** Draws a fault's length in milliseconds. */
  readonly drawLength?: () => number;
}

/** Up to six faults that the scenario accepts, in its first half and often close together. */
export function drawFaults(
  choices: Choices,
  scenario: Scenario,
  { targets, drawLength }: FaultOptions = {},
): PlainFault[] {
  const { zones, machines, programs } = faultTargetsOf(scenario);
  const servers = [...scenario.servers.keys()];
  const backends = servers.map((server) => `${server}.backend`);
  const pools = [
    servers,
    servers,
    machines,
    programs,
    zones,
    backends,
    ...(targets ? [targets] : []),
  ];
  const half = Math.floor(scenario.duration / 2e6);
  const wanted = choices.integer(1, 6);
  const faults: PlainFault[] = [];
  let at = choices.integer(0, half >> 1);
  for (let tries = 0; faults.length < wanted && tries < 100; tries++) {
    const kind = oneOf(choices, KINDS);
    const server = onceIn(choices, 3) ? 'pg1' : oneOf(choices, servers);
    const draw = ARGUMENTS[kind] ?? (onceIn(choices, 2) ? VARIANTS[kind] : undefined);
    const names = () => (kind === 'zone_outage' ? zones : oneOf(choices, pools));
    const value = draw
      ? draw(choices, server)
      : drawValue(SHAPES.get(kind)!, choices, new Names(choices, names()));
    const milliseconds = drawLength?.() ?? choices.integer(1, onceIn(choices, 4) ? 500 : half);
    const lengths = [{ for: `${milliseconds}ms` }, {}];
    if (onceIn(choices, 4)) lengths.reverse();
    const isRestore = kind === 'restore';
    const before: PlainFault[] = [];
    if (isRestore) before.push({ at: `${choices.integer(0, at)}ms`, snapshot: server });
    // A running server is not restored.
    if (isRestore && !onceIn(choices, 4)) before.push({ at: `${at}ms`, crash: server });
    const what = { at: `${at + 1}ms`, [kind]: isRestore ? server : value };
    const fitting = lengths
      .map((length) => [...before, { ...what, ...length }])
      .find((more) => accepts(scenario, more));
    if (fitting === undefined) continue;
    faults.push(...fitting);
    at = onceIn(choices, 2) ? choices.integer(0, half) : at + scaled(choices, 1, 4000) - 1;
  }
  return faults;
}

function accepts(scenario: Scenario, faults: readonly PlainFault[]): boolean {
  // `reschedule` does not see the haproxy section, so it refuses every agent_check.
  if ('agent_check' in faults[0]!) return typeof scenario.haproxy?.agentLine === 'string';
  const read = reschedule(scenario, faults, scenario.duration);
  return read.ok && read.scenario.faults.every((fault) => refusalOf(scenario, fault) === null);
}
