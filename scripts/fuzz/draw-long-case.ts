/**
 * Draws light scenarios whose faults outlast the timers. The topologies and faults are those of the
 * short cases. The clients also use every kind of pool, and the hardware is any instance or disk.
 */
import { diskKinds } from '../../src/hardware/presets/disks.ts';
import { instanceNames } from '../../src/hardware/presets/instances.ts';
import { SECOND } from '../../src/kernel/index.ts';
import { buildWorld } from '../../src/run/build/world.ts';
import { faultTargetsOf, type PlainFault } from '../../src/run/reschedule.ts';
import type { Scenario } from '../../src/scenario/model.ts';
import { type Choices, onceIn, oneOf } from '../../src/testing/choices.ts';
import type { PlainValues } from '../../src/testing/draw-settings.ts';
import { choicesOf, drawValues, type FuzzCase, runOf, some, WITH_AGENT } from './draw-case.ts';
import { drawFaults } from './draw-faults.ts';

/**
 * The lengths of an outage in seconds. They outlast TCP's keepalives (2 h 11 min), the lifetime of
 * a pooler's connection (1 h) and of HikariCP's (30 min), and TCP's retransmissions (16 min).
 */
const LENGTHS = [8100, 3700, 1900, 1000];
/** A case gets the longest outage for which its polling takes at most this many steps. */
const STEP_BUDGET = 150_000;
/** The seconds before and after the outage, in which the other faults begin and end. */
const MARGIN = 120;
/** The requests of one client group in a run. */
const REQUESTS = 300;

/** The long case with this seed. Scenarios that are refused are drawn again. */
export function drawLongCase(seed: number): FuzzCase {
  const choices = choicesOf(`long/${seed}`);
  for (;;) {
    const drawn = onceIn(choices, 40) ? WITH_AGENT : drawValues(choices);
    const calm = { seed, ...drawn, ...drawHardware(choices), duration: `${MARGIN}s` };
    const scenario = runOf(calm)?.scenario;
    if (scenario === undefined) continue;
    const length = affordableLength(scenario);
    const targets = [...scenario.workload.clients.keys()].map((name) => `clients.${name}`);
    const drawLength = () => length * 1000 + choices.integer(0, 20_000);
    const values = {
      ...calm,
      duration: `${length + 2 * MARGIN}s`,
      workload: drawLightWorkload(choices, drawn.workload as PlainValues, length),
      faults: [
        drawOutage(choices, scenario, length),
        ...(onceIn(choices, 3) ? [] : drawFaults(choices, scenario, { targets, drawLength })),
        ...(onceIn(choices, 4) ? [drawApplicationCrash(choices, length)] : []),
      ],
    };
    const run = runOf(values);
    if (run !== null) return { values, run };
  }
}

function drawHardware(choices: Choices): PlainValues {
  const preset = some(choices, 3, { instance: instanceNames, disk: diskKinds });
  return { hardware: { small: 'instance' in preset ? preset : { cores: 2, ...preset } } };
}

/** Returns the longest of `LENGTHS` within the budget, from ten seconds without clients. */
function affordableLength(scenario: Scenario): number {
  const workload = { ...scenario.workload, clients: new Map() };
  const { sim } = buildWorld({ ...scenario, workload }, 1);
  sim.run(10 * SECOND);
  return LENGTHS.find((length) => (length * sim.steps) / 10 <= STEP_BUDGET) ?? LENGTHS.at(-1)!;
}

function drawOutage(choices: Choices, scenario: Scenario, length: number): PlainFault {
  const { zones, programs } = faultTargetsOf(scenario);
  const servers = [...scenario.servers.keys()];
  const target = oneOf(choices, ['pg1', servers, oneOf(choices, programs)]);
  const zone = oneOf(choices, zones);
  const what = oneOf<PlainFault>(choices, [
    ...['crash', 'crash_loop', 'power_off', 'pause'].map((kind) => ({ [kind]: target })),
    { zone_outage: zone },
    { partition: [[zone], zones.filter((other) => other !== zone)] },
  ]);
  return { at: `${choices.integer(1, MARGIN / 2)}s`, for: `${length}s`, ...what };
}

function drawApplicationCrash(choices: Choices, length: number): PlainFault {
  const at = `${choices.integer(1, length)}s`;
  return { at, for: oneOf(choices, ['1ms', '10s', `${MARGIN}s`]), crash: 'clients.app' };
}

/** Slows the drawn clients down, and gives most of them a pool. */
function drawLightWorkload(choices: Choices, workload: PlainValues, length: number): PlainValues {
  const gap = Math.ceil(length / REQUESTS);
  const groups = Object.entries(workload.clients as Record<string, PlainValues>);
  const clients = groups.map(([name, { rate, think, pool, ...group }]) => {
    const pace = rate
      ? { rate: `${Math.ceil(3600 / gap)}/h` }
      : { [oneOf(choices, ['think', 'every'])]: `${2 * gap}s` };
    const hasPool = group.connection === undefined && !onceIn(choices, 4);
    const pooling = hasPool ? { pool: drawPool(choices) } : {};
    return [name, { ...group, ...pace, ...pooling, reconnect: `${gap}s` }];
  });
  return { ...workload, clients: Object.fromEntries(clients) };
}

function drawPool(choices: Choices): PlainValues {
  const timers = some(choices, 4, {
    maxLifetime: ['3min', 0],
    keepaliveTime: ['30s', 0],
    connectionTimeout: ['2s', 0],
  });
  const sizes = some(choices, 2, { maximumPoolSize: [1, 2], minimumIdle: [0, 1] });
  const queue = some(choices, 2, {
    pool_size: [1],
    max_overflow: [0],
    pool_recycle: [60],
    pool_pre_ping: [true],
  });
  return oneOf<PlainValues>(choices, [
    timers,
    { preset: 'hikaricp', ...timers, ...sizes },
    { preset: 'sqlalchemy', ...queue },
  ]);
}
