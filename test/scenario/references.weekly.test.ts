import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Run, type RunResult, simulate, simulateFast } from '../../src/index.ts';
import { packScenario } from '../../src/player/pack.ts';
import { prepareRun } from '../../src/player/prepare.ts';
import { targetsOf } from '../../src/run/precision/targets.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';
import { load, minimal, problems } from './support.ts';

/** The base gets 100 arrivals a second and `double` gets 200. Line 6 is the first of `more`. */
function scenario(checks: string, more = '', variants = ''): string {
  return `duration: 4s
servers: {pg1: {}}
workload: {clients: {app: {rate: 100/s, count: 8}}}
variants: {${variants}
  double: {set: {workload.clients.app.rate: 200/s}, expect: [${checks}]}}
${more}`;
}

const LAG = 'servers.pg2.replication.replay_lag.max';
const MORE = 'throughput.tps > 1.5 * base.throughput.tps';

function finished(outcome: ReturnType<typeof simulate>): RunResult {
  if ('refused' in outcome) throw new Error(outcome.refused[0]!.why);
  return outcome;
}

function runOf(text: string, variant = 'double'): Run {
  return load(text).runs.find((run) => run.variant === variant)!;
}

/** Returns a run's throughput from a scenario without any comparison. */
function plainTps(variant: string, seed: number): number {
  return finished(simulate(runOf(scenario(''), variant), { seed })).metrics['throughput.tps']!;
}

describe('loading a check that names a run', () => {
  it.each([
    [
      scenario('errors < variants.doubel.errors'),
      'x.yaml:5:71: "variants.doubel.errors": doubel is not a variant of this scenario; expected ' +
        'one of base, double; did you mean variants.double.errors?',
    ],
    [
      scenario('', 'slo: [errors <= double.errors]'),
      'x.yaml:6:17: "double.errors": is not a metric of this scenario; did you mean ' +
        'variants.double.errors?',
    ],
    [
      scenario('', 'slo: [errors <= base.erors]'),
      'x.yaml:6:17: "base.erors": is not a metric of base; did you mean base.errors?',
    ],
    [
      scenario('', 'claims: [{id: a, says: b, expect: errors < variants.double.erors}]'),
      'x.yaml:6:44: "variants.double.erors": is not a metric of double; did you mean ' +
        'variants.double.errors?',
    ],
    [
      scenario('', 'sweep_expect: [latency.p99 < 2 * base.throughput.tps]'),
      'x.yaml:6:34: "latency.p99 < 2 * base.throughput.tps": latency.p99 is a duration, such as ' +
        '30s, and base.throughput.tps is a rate, such as 100/s',
    ],
    [
      scenario('', 'alerts: {a: {when: base.servers.pg1.connections > 1}}'),
      'x.yaml:6:20: "base.servers.pg1.connections": names a run, but an alert is evaluated ' +
        'during its own run; use a number',
    ],
  ])('locates error %#', (text, message) => {
    expect(problems(text)).toEqual([message]);
  });

  it('takes the names in a claim from its variant', () => {
    const more = 'standby: {set: {servers.pg2: {standby_of: pg1}}},';
    const claim = (variant) =>
      scenario('', `claims: [{id: a, says: b, variant: ${variant}, expect: ${LAG} < 1s}]`, more);
    expect(load(claim('standby')).scenario.claims).toHaveLength(1);
    expect(problems(claim('double'))).toEqual([expect.stringContaining('not a metric of double')]);
  });

  it('looks a metric up among the servers of the named run', () => {
    const variant = '2--b-: {set: {servers.pg2: {standby_of: pg1}}},';
    const withCheck = (prefix: string) =>
      problems(scenario(`${prefix}.servers.pg2.cpu.utilization < 1`, '', variant));
    expect(withCheck('variants.2--b-')).toEqual([]);
    expect(withCheck('base')).toEqual([expect.stringContaining('is not a metric of base')]);
  });

  it('warns if the named run does not measure the metric', () => {
    const { warnings } = runOf(scenario('base.latency.read.p99 < 1s'));
    expect(warnings.map(({ why }) => why)).toEqual([
      'is not measured in `base`: it covers only read-only transactions, and none is run',
    ]);
  });
});

describe('simulate', () => {
  it('runs the named variant with the same seed', () => {
    const { verdict, expect: checks } = finished(simulate(runOf(scenario(MORE)), { seed: 7 }));
    const [left, right] = [plainTps('double', 7), 1.5 * plainTps('base', 7)];
    expect(checks).toEqual([{ text: MORE, left, right, holds: true }]);
    expect(verdict).toBe('held');
  });

  it('gives each run its own seed by default', () => {
    const variant = 'reseeded: {set: {seed: 5}, expect: [throughput.tps == base.throughput.tps]},';
    const result = finished(simulate(runOf(scenario('', '', variant), 'reseeded')));
    expect(result.expect[0]).toMatchObject({
      left: plainTps('base', 5),
      right: plainTps('base', 1),
    });
    expect(result.verdict).toBe('failed');
  });

  it('uses a given result only if its seed matches', () => {
    const [base, double] = load(scenario(MORE)).runs;
    const results = [{ ...finished(simulate(base!)), metrics: { 'throughput.tps': 1000 } }];
    const limit = (seed: number) => finished(simulate(double!, { seed, results })).expect[0]!.right;
    expect([limit(1), limit(2)]).toEqual([1500, 1.5 * plainTps('base', 2)]);
  });

  it('decides runs that name each other, in every kind of check', () => {
    const text = scenario(
      MORE,
      `observe: [throughput.tps <= variants.double.throughput.tps]
slo: [throughput.tps < 1.5 * base.throughput.tps]
sweep: {workload.clients.app.rate: [50/s]}
sweep_expect: [throughput.tps > base.throughput.tps]
claims:
  - {id: more, says: a, expect: variants.double.throughput.tps > 1.5 * throughput.tps}
  - {id: triple, says: b, expect: variants.double.throughput.tps > 3 * throughput.tps}`,
    );
    const results = load(text).runs.map((run) => finished(simulate(run)));
    const truths = results.map(({ observe, slo, expect: checks }) =>
      [observe, slo!, checks].map((list) => list[0]?.holds),
    );
    expect(truths).toEqual([
      [true, true, undefined],
      [true, false, true],
      [undefined, true, false],
    ]);
    expect(results.map(({ verdict }) => verdict)).toEqual(['held', 'failed', 'failed']);
    expect(results[0]!.claims.map(({ verdict }) => verdict)).toEqual(['holds', 'contradicted']);
  });

  it('does not take a metric without samples for zero', () => {
    const result = finished(simulate(runOf(scenario('latency.p99 > base.latency.read.p99'))));
    const reason = 'latency.read.p99 has no samples in `base`';
    expect(result).toMatchObject({ verdict: 'failed', expect: [{ right: null, reason }] });
  });

  it('is inconclusive if the named run misses its precondition', () => {
    const claim = `claims: [{id: a, says: b, variant: double, expect: ${MORE}}]`;
    const text = scenario(MORE, `observe: [throughput.tps > 150]\n${claim}`);
    const reason = '`base` does not meet its precondition throughput.tps > 150';
    expect(finished(simulate(runOf(text)))).toMatchObject({
      verdict: 'inconclusive',
      expect: [{ undecided: true, reason }],
      claims: [{ verdict: 'not observed' }],
    });
  });

  it("keeps the named run's internal errors, and counts its stalled transactions in slo", () => {
    const check = 'latency.max < base.latency.max';
    const [base, double] = load(scenario(check, `slo: [${check}]`)).runs;
    const damaged = { lawsBroken: ['lost a page'], withUnfinished: { 'latency.max': 60 } };
    const results = [{ ...finished(simulate(base!)), ...damaged }];
    expect(finished(simulate(double!, { results }))).toMatchObject({
      lawsBroken: ['lost a page (in `base`)'],
      slo: [{ right: 60 }],
      expect: [{ right: results[0]!.metrics['latency.max'] }],
    });
  });

  it('records the history of a run whose anomalies another run names', () => {
    const { metrics } = finished(simulate(runOf(scenario(''), 'base'), { history: true }));
    const name = Object.keys(metrics).find((each) => each.startsWith('anomalies.'))!;
    const result = finished(simulate(runOf(scenario(`base.${name} == 0`))));
    expect(result.expect[0]).toMatchObject({ left: 0, holds: true });
  });
});

describe('--precision and --fast', () => {
  it('targets a metric in the run that measures it', () => {
    const { runs } = load(scenario('latency.p50 < base.latency.p95'));
    expect(runs.map((run) => targetsOf(run).metrics)).toEqual([['latency.p95'], ['latency.p50']]);
  });

  it('ends neither run early if their errors are compared', () => {
    const { runs } = load(scenario('errors < base.errors'));
    const obstacle = 'the checks use a total, extreme or accumulating value (errors)';
    expect(runs.map((run) => targetsOf(run).obstacles)).toEqual([[obstacle], [obstacle]]);
  });

  it("notes a limit that lies within the named run's interval", () => {
    const [base, double] = load(scenario(MORE)).runs;
    const measured = finished(simulate(base!, { precision: 0.5 }));
    const notes = (high: number) => {
      const intervals = [{ metric: 'throughput.tps', value: 100, low: 90, high }];
      const results = [{ ...measured, precision: { ...measured.precision!, intervals } }];
      const { precision } = finished(simulate(double!, { precision: 0.5, results }));
      return precision!.notes.filter((note) => note.includes('too close'));
    };
    expect([notes(110).length, notes(1000).length]).toEqual([0, 1]);
  });

  it('compares estimates, and leaves a metric that has no estimate undecided', () => {
    const checks = `${MORE}, base.servers.pg1.checkpoints.write_time < 1s`;
    const text = scenario(checks)
      .replace('4s', '20s')
      .replace('{clients', '{pgbench: {scale: 20}, clients');
    const [base, double] = load(text).runs;
    const options = { factor: 2, windowTransactions: 500 };
    const estimate = finished(simulateFast(base!, options)).metrics['throughput.tps']!;
    expect(finished(simulateFast(double!, options))).toMatchObject({
      verdict: 'inconclusive',
      expect: [{ right: 1.5 * estimate, holds: true }, { undecided: true }],
    });
  });
});

describe('the command line', () => {
  const folder = temporaryFolder();
  const fileOf = (name: string, text: string) => {
    writeFileSync(join(folder, `${name}.yaml`), text);
    return join(folder, `${name}.yaml`);
  };
  const claim = `claims: [{id: a, says: b, variant: double, expect: ${MORE}}]`;
  const file = fileOf('a', scenario(MORE, `expect: [errors > 0]\n${claim}`));
  const json = async (...words: string[]) => {
    const ran = await pgherdInProcess([...words, '--json', '-', '--quiet']);
    return { ...ran, runs: JSON.parse(ran.out).runs as RunResult[] };
  };

  it('simulates each run once, and reports only the selected one', async () => {
    const all = await json('run', file);
    const one = await json('run', file, '--variant', 'double');
    expect(all).toMatchObject({ status: 1, simulated: ['a base', 'a double'] });
    expect(one).toMatchObject({ status: 0, simulated: ['a double', 'a base'] });
    expect(one.runs).toEqual([all.runs[1]]);
  });

  it('pairs runs by seed', async () => {
    const { runs } = await json('run', file, '--variant', 'double', '--seed', '3', '--seeds', '2');
    const limits = runs.map((run) => run.expect[0]!.right);
    expect(limits).toEqual([3, 4].map((seed) => 1.5 * plainTps('base', seed)));
  });

  it('pairs the variants that compare needs by seed', async () => {
    const text = scenario('', 'expect: [throughput.tps < variants.double.throughput.tps]');
    const { runs } = await json(
      'compare',
      fileOf('b', text),
      fileOf('c', minimal('duration: 10ms')),
    );
    const limits = runs.filter(({ variant }) => variant === 'b').map((run) => run.expect[0]!.right);
    expect(limits).toEqual([1, 2, 3, 4, 5].map((seed) => plainTps('double', seed)));
  });

  it('shows both sides of a failed check in their unit', async () => {
    const failing = fileOf('d', scenario('base.latency.p50 < 0.1 * latency.p50'));
    const { out } = await pgherdInProcess(['run', failing]);
    expect(out).toMatch(/observed [\d.]+ ms vs\.\s+[\d.]+ [µm]s/);
  });

  it('judges claims', async () => {
    const { out, simulated } = await pgherdInProcess(['claims', file, '--json']);
    expect(simulated).toEqual(['a double', 'a base']);
    const expected = { verdict: 'holds', expect: [{ right: 1.5 * plainTps('base', 1) }] };
    expect(JSON.parse(out).claims).toMatchObject([expected]);
  });

  it.each(['capacity', 'size'])('%s refuses an slo that names a run', async (command) => {
    const searched = fileOf('e', scenario('', 'slo: [latency.p99 < 2 * base.latency.p99]'));
    const { status, err, simulated } = await pgherdInProcess([command, searched]);
    expect({ status, simulated }).toEqual({ status: 2, simulated: [] });
    expect(err).toContain('e.yaml:6:25: "base.latency.p99": a search changes the scenario');
  });
});

describe('the player', () => {
  it('leaves a comparison with another run out, and says so', () => {
    const packed = packScenario(load(scenario(`errors == 0, ${MORE}`)).runs, []);
    const prepared = prepareRun(packed, { variant: 'double', changes: [], faults: [], seed: null });
    if (!prepared.ok) throw new Error(prepared.problems.join('\n'));
    const result = finished(simulate(prepared.run));
    expect(result.expect.map(({ text }) => text)).toEqual(['errors == 0']);
    expect(result.warnings).toContain(
      `${MORE}: is left out, because the player does not compare runs; use \`pgherd run\``,
    );
  });
});
