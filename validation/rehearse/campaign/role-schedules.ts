/** Draws schedules whose faults follow roles, outlast the timeouts or never heal. */
import type { Values } from '../../../src/components/wiring/values.ts';
import type { Random } from '../../../src/kernel/index.ts';
import type { Scenario } from '../../../src/scenario/model.ts';
import type { Aim, AimedRole } from '../lab/protocol.ts';

/** The least and the most seconds. */
type Range = readonly [number, number];

const AT_ONCE: Range = [0, 0];
const SOON: Range = [1, 5];
const LATER: Range = [8, 20];
const BRIEF: Range = [10, 30];
const PAST_FAILOVER: Range = [50, 65];
/** Longer than the managers' timeouts for a silent host, and than the 131 s of a TCP connect. */
const LONG: Range = [135, 145];

interface Step {
  readonly role: AimedRole;
  readonly delay: Range;
  /** Absent if the host is lost for good. */
  readonly lasts?: Range;
  /** By default, the kind is drawn. */
  readonly kind?: (typeof KINDS)[number];
}

interface Pattern {
  readonly name: string;
  readonly seconds: number;
  readonly steps: readonly Step[];
  readonly fits?: (scenario: Scenario) => boolean;
}

const KINDS = ['power_off', 'pause', 'partition'] as const;

const isAutoFailover = ({ brain }: Scenario) => brain?.kind === 'pg_auto_failover';
const hasEtcd = ({ patroni }: Scenario) => Boolean(patroni);
const isSynchronous = (scenario: Scenario) =>
  isAutoFailover(scenario) || (scenario.patroni?.settings.synchronous_mode ?? 'off') !== 'off';

const FAILOVER: Step = { role: 'primary', delay: SOON, lasts: PAST_FAILOVER };
const NEXT_FAILOVER: Step = { role: 'new primary', delay: LATER, lasts: PAST_FAILOVER };

/** Those that fit the fewest clusters come first. */
const PATTERNS: readonly Pattern[] = [
  {
    name: 'the etcd leader is lost, and the primary fails',
    seconds: 140,
    steps: [{ role: 'etcd leader', delay: SOON }, FAILOVER],
    fits: hasEtcd,
  },
  {
    name: 'the synchronous standby is lost, and the primary fails',
    seconds: 170,
    steps: [
      { role: 'synchronous standby', delay: SOON },
      { ...FAILOVER, delay: [5, 45] },
    ],
    fits: isSynchronous,
  },
  {
    name: 'a server fails while it is rewound',
    seconds: 180,
    steps: [
      { ...FAILOVER, kind: 'partition' },
      { role: 'server being rewound', delay: AT_ONCE, lasts: BRIEF },
    ],
    fits: (scenario) =>
      isAutoFailover(scenario) || scenario.patroni?.settings.use_pg_rewind === true,
  },
  {
    name: 'three primaries fail in turn',
    seconds: 215,
    steps: [FAILOVER, NEXT_FAILOVER, { ...NEXT_FAILOVER, lasts: BRIEF }],
    fits: ({ servers }) => servers.size > 2,
  },
  {
    name: 'a server fails while it is promoted',
    seconds: 180,
    steps: [FAILOVER, { role: 'server being promoted', delay: AT_ONCE, lasts: PAST_FAILOVER }],
  },
  {
    name: 'the primary fails for long',
    seconds: 210,
    steps: [{ ...FAILOVER, lasts: LONG }],
  },
  {
    name: 'the primary is lost, and its successor fails',
    seconds: 190,
    steps: [{ role: 'primary', delay: SOON }, NEXT_FAILOVER],
  },
  {
    name: 'the second primary is lost',
    seconds: 160,
    steps: [FAILOVER, { role: 'new primary', delay: [8, 45] }],
  },
];

/** Draws a schedule of the least used pattern that fits the cluster, and counts it in `uses`. */
export function drawRoleSchedule(
  scenario: Scenario,
  random: Random,
  uses: Map<string, number>,
): { name: string; seconds: number; aims: Aim<Values>[] } {
  const usesOf = (name: string) => uses.get(name) ?? 0;
  const fitting = PATTERNS.filter(({ fits }) => fits?.(scenario) ?? true);
  const { name, seconds, steps } = fitting.sort((a, b) => usesOf(a.name) - usesOf(b.name))[0]!;
  uses.set(name, usesOf(name) + 1);
  return { name, seconds, aims: steps.map((step) => drawAim(scenario, random, step)) };
}

function drawAim({ servers, store, hosts }: Scenario, random: Random, step: Step): Aim<Values> {
  const draw = ([least, most]: Range) => random.integer(10 * least, 10 * most) / 10;
  const { role, lasts } = step;
  const kind = lasts ? (step.kind ?? KINDS[random.integer(0, KINDS.length - 1)]!) : 'power_off';
  const timing = { at: '0s', ...(lasts && { for: `${draw(lasts)}s` }) };
  const holders =
    role === 'etcd leader'
      ? store!.members.map(({ name, host }) => ({ name: `etcd.${name}`, host }))
      : [...servers.values()];
  const zones = new Set([...hosts.values()].map(({ zone }) => zone));
  const faults = holders.map(({ name, host }) => {
    const { zone } = hosts.get(host)!;
    // A pause of the server's name would stop only Postgres, and leave its HA agent running.
    const targets = {
      power_off: name,
      pause: zone,
      partition: [[zone], [...zones].filter((each) => each !== zone)],
    };
    return [name, { ...timing, [kind]: targets[kind] }];
  });
  return { role, delay: draw(step.delay), faults: Object.fromEntries(faults) };
}
