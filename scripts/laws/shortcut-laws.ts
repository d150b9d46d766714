/** The law of each shortcut of an experiment. The oracle is a run without the shortcut. */
import { simulate } from '../../src/index.ts';
import { SECOND, toSeconds } from '../../src/kernel/index.ts';
import { forecastVacuum } from '../../src/postgres/autovacuum/forecast.ts';
import { buildWorld } from '../../src/run/build/world.ts';
import { baselineOf } from '../../src/studies/baseline/baseline.ts';
import { conductOne } from '../../src/studies/experiments/executor.ts';
import { EARLY_CHECKPOINT } from '../../src/studies/shortcuts/early-checkpoint.ts';
import { timedWindow } from '../../src/studies/shortcuts/window.ts';
import { oneOf } from '../../src/testing/choices.ts';
import { finished, near } from './agreement.ts';
import { drawScheduled } from './draw-events.ts';

/** A window has the throughput, the median latency and the CPU time of a longer run. */
async function window(choices, prepare) {
  const { run, simulator } = await prepare({
    ...drawScheduled(choices, ['none']),
    duration: '2min',
  });
  const [{ result }] = (await baselineOf(run, simulator, { seed: 2, transactions: 800 })).peaks;
  const { metrics } = finished(simulate(run));
  return ['throughput.tps', 'latency.p50', 'servers.db.cpu.utilization'].flatMap((name) =>
    near(name, result.metrics[name], metrics[name], 0.25),
  );
}

/** A job that breaks a limit in a window counts as much as it does in the full run. */
async function heldPeak(choices, prepare) {
  const values = drawScheduled(choices, ['lock', 'repeatedLock']);
  const { run, simulator } = await prepare({ ...values, slo: ['clients.app.latency.max < 90ms'] });
  const [{ result }] = (await baselineOf(run, simulator, { seed: 1, transactions: 300 })).peaks;
  const { metrics } = finished(simulate(run));
  return ['clients.app.latency.mean', 'clients.app.latency.p50'].flatMap((name) =>
    near(name, result.metrics[name], metrics[name], 0.5),
  );
}

/** A third of a cycle from a steady start writes as much per second as a later cycle. */
async function earlyCheckpoint(choices, prepare) {
  const values = drawScheduled(choices, ['none']);
  values.postgresql = { ...values.postgresql, checkpoint_timeout: '60s', autovacuum: 'off' };
  const { run, simulator } = await prepare({ ...values, duration: '3min', warmup: '2min' });
  const shortcuts = [timedWindow(run, 20, 5)];
  const { result } = await conductOne(simulator, {
    run,
    seed: 1,
    start: EARLY_CHECKPOINT,
    shortcuts,
  });
  const { metrics } = finished(simulate(run));
  const disk = 'servers.db.disk.utilization';
  const images = 'servers.db.wal.fpi_bytes';
  return [
    ...near(disk, result.metrics[disk], metrics[disk], 0.25),
    ...near(images, 3 * result.metrics[images], metrics[images], 0.25, 500_000),
  ];
}

const CHANGES = [
  'UPDATE t SET amount = amount + 1 WHERE id = :k;',
  'UPDATE t SET owner = owner + 1 WHERE id = :k;',
  'DELETE FROM t WHERE id = :k;',
  "INSERT INTO t (owner, amount, body) VALUES (:k, 1, 'x');",
];

/** A vacuum is forecast if and only if the continued run has one, and for about that time. */
async function earlyVacuum(choices, prepare) {
  const options = oneOf(choices, [
    'fillfactor = 100',
    'fillfactor = 80',
    'autovacuum_vacuum_scale_factor = 0.1',
  ]);
  const width = oneOf(choices, [20, 100]);
  const messages = [];
  for (const sql of CHANGES) {
    const { run } = await prepare({
      postgresql: { autovacuum_naptime: '2s' },
      duration: '90s',
      servers: { db: {} },
      workload: {
        schema:
          'CREATE TABLE t (id bigserial PRIMARY KEY, owner int, amount int, body text) ' +
          `WITH (${options});\n` +
          'CREATE INDEX ON t (owner);',
        statistics: { t: { rows: 20_000, columns: { body: { width } } } },
        transactions: { change: `\\set k random(1, 20000)\n${sql}\n` },
        clients: { app: { count: 4, rate: '100/s', run: 'change' } },
      },
    });
    const { sim, observed } = buildWorld(run.scenario, 1);
    const [{ server }] = observed.instances;
    sim.run(4 * SECOND);
    const forecast = forecastVacuum(server, 0, 90)?.seconds ?? 90;
    while (server.autovacuum.statistics[0].autovacuums === 0 && sim.now < 90 * SECOND)
      sim.run(sim.now + SECOND);
    messages.push(...near(`the vacuum after ${sql}`, forecast, toSeconds(sim.now), 0.25, 2));
  }
  return messages;
}

/** A run stops only if it would fail, and one that misses its limit by far does stop. */
async function stopRule(choices, prepare) {
  const statistic = oneOf(choices, ['p90', 'p99', 'max']);
  const scope = oneOf(choices, ['', 'clients.app.']);
  const name = `${scope}latency.${oneOf(choices, ['', 'write.'])}${statistic}`;
  const { run, simulator } = await prepare({ ...drawScheduled(choices), duration: '150s' });
  const full = finished(simulate(run));
  const limitedTo = (seconds) =>
    conductOne(simulator, {
      run,
      seed: 1,
      changes: { slo: [`${name} <= ${seconds}s`] },
      stop: { missesBy: 1 },
    });
  const barely = await limitedTo(full.metrics[name]);
  const hopeless = await limitedTo(full.metrics['latency.p50'] / 2);
  return [
    ...(barely.result.digest === full.digest ? [] : [`a run that meets its ${name} was stopped`]),
    ...(hopeless.isStopped && !hopeless.result.slo[0].holds
      ? []
      : [`a run without a chance went on`]),
  ];
}

export const SHORTCUT_LAWS = { window, heldPeak, earlyCheckpoint, earlyVacuum, stopRule };
