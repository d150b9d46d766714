/** Reads each export back with a real parser, and compares it with the JSON result. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { SaxesParser } from 'saxes';
import { beforeAll, describe, expect, it } from 'vitest';
import { PGHERD, withoutProgress } from '../../scripts/shared/program.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { renderCsv } from '../../src/report/exports/csv.ts';
import { renderJunit } from '../../src/report/exports/junit.ts';
import { renderOpenMetrics } from '../../src/report/exports/open-metrics.ts';
import { renderTrace } from '../../src/report/exports/timeline.ts';
import type { Report } from '../../src/report/report.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const SCENARIO = `
name: exported
duration: 8s
warmup: 0s
network: {zones: {a: us-east-1, b: us-east-1}}
hardware: {db: {instance: db.r6g.large}}
postgresql: {synchronous_standby_names: pg2}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
workload:
  pgbench: {scale: 1}
  transactions: {transfer: {builtin: tpcb-like}, lookup: {builtin: select-only}, cp: CHECKPOINT;}
  clients:
    admin: {zone: a, count: 1, run: cp, connect: pg1, starts: 1s, think: 1min}
    app: {zone: a, count: 4, rate: 40/s, run: {transfer: 1, lookup: 1}, connect: pg1, ends: 7s}
faults:
  - {at: 3s, partition: [[a], [b]], for: 1s}
expect: [throughput.tps > 1, latency.max < 1ms]
variants:
  crash:
    set: {faults: [{at: 4s, power_off: pg1}], postgresql.max_standby_streaming_delay: -1}
    observe: [commits.lost > 1000]
    expect: [throughput.tps > 1]
`;
const HOSTILE = '=cmd|"a",b;\\ <x>&]]>\n# EOF\u0000\u001b[2J\ud800\uffff é';
const START = 1_735_689_600;

const folder = temporaryFolder();
const read = (name: string) => readFileSync(join(folder, name), 'utf8');
const spawn = (program: string, words: string[]) =>
  spawnSync(program, words, { cwd: folder, encoding: 'utf8', maxBuffer: 1e8 });
const pgherd = (words: string) => spawn(process.execPath, [PGHERD, ...words.split(' ')]);
let runs: RunResult[] = [];

beforeAll(() => {
  writeFileSync(join(folder, 'it.yaml'), SCENARIO);
  const files = '--csv a.csv --csv-series b.csv --junit a.xml --prometheus a.om --trace a.trace';
  const { status, stderr } = pgherd(`run it.yaml --jobs 1 --quiet --json a.json ${files}`);
  expect([status, withoutProgress(stderr)]).toEqual([1, '']);
  runs = JSON.parse(read('a.json')).runs;
});

/** A report with hostile text wherever a scenario can put text. */
function hostileReport(fields: Partial<RunResult> = {}): Report {
  const run: RunResult = {
    ...runs[0]!,
    variant: HOSTILE,
    set: { [HOSTILE]: HOSTILE, negative: -1 },
    series: { [HOSTILE]: { t: [0], v: [7] } },
    expect: [{ text: HOSTILE, left: null, right: null, holds: false, reason: HOSTILE }],
    invariants: [{ name: 'noLoss', verdict: 'broken', at: 1, who: HOSTILE, why: HOSTILE }],
    events: [{ t: 1, kind: 'fault', text: HOSTILE }],
    warnings: [HOSTILE],
    codedWarnings: [{ code: 'unconfirmed', text: HOSTILE }],
    bill: [],
    outages: [],
    lawsBroken: [],
    cost: { machineSeconds: 0, simulatedSeconds: 8, transactions: 0 },
    ...fields,
  };
  const scenario = { name: HOSTILE, durationSeconds: 8, warmupSeconds: 0 };
  return { version: '1', scenario, runs: [run] };
}

describe('export options', () => {
  it('change no result, and give the same bytes on standard output from threads', () => {
    expect(JSON.parse(pgherd('run it.yaml --base-only --json -').stdout).runs).toEqual([runs[0]]);
    expect(pgherd('run it.yaml --jobs 2 --trace - --prometheus b.om').stdout).toBe(read('a.trace'));
    expect(read('b.om')).toBe(read('a.om'));
  });

  it('mark estimates', () => {
    const estimated = { factor: 10, windows: [], origins: {}, seriesOrigins: {} };
    const report = hostileReport({ estimated });
    expect(parse(renderCsv(report), { columns: true })).toMatchObject([{ estimated: 'true' }]);
    expect(renderJunit(report)).toContain('<property name="estimated" value="true"/>');
    expect(renderOpenMetrics(report)).toContain('estimated="true"');
  });
});

describe('CSV, read by csv-parse', () => {
  const rowsOf = (text: string) => parse<Record<string, string>>(text, { columns: true });
  const numberOf = (cell: string | undefined) => (cell === '' ? null : Number(cell));

  it('has every metric of every run', () => {
    const rows = rowsOf(read('a.csv'));
    expect(rows.map(({ verdict }) => verdict)).toEqual(['failed', 'inconclusive']);
    runs.forEach(({ metrics }, i) => {
      const cells = Object.keys(metrics).map((name) => [name, numberOf(rows[i]![name])]);
      expect(Object.fromEntries(cells)).toEqual(metrics);
    });
  });

  it('has every point of every series', () => {
    const points = runs.flatMap(({ variant, series }) =>
      Object.entries(series).flatMap(([name, { t, v }]) =>
        t.map((seconds, i) => [variant, name, seconds, v[i]]),
      ),
    );
    const rows = rowsOf(read('b.csv'));
    expect(rows.map((r) => [r.variant, r.series, Number(r.seconds), numberOf(r.value)])).toEqual(
      points,
    );
  });

  it('keeps text from being a formula, and negative numbers as numbers', () => {
    const [row, ...rest] = rowsOf(renderCsv(hostileReport()));
    expect(rest).toEqual([]);
    expect(row!.variant).toContain(`'=cmd|"a",b;\\ <x>&]]>\n# EOF\\u0000`);
    const cells = [...Object.keys(row!), ...Object.values(row!)];
    expect(cells.filter((cell) => /^\s*[=+\-@]/.test(cell))).toEqual(['-1']);
  });
});

describe('JUnit XML, read by saxes', () => {
  function tagsOf(xml: string): Record<string, string>[] {
    const tags: Record<string, string>[] = [];
    const parser = new SaxesParser();
    parser.on('opentag', ({ name, attributes }) => tags.push({ ...attributes, tag: name }));
    parser.write(xml).close();
    return tags;
  }

  it('fails a failed check and skips an inconclusive run', () => {
    const tags = tagsOf(read('a.xml'));
    const cases = tags.flatMap(({ tag, name }, i) =>
      tag === 'testcase' ? [[name, tags[i + 1]!.tag]] : [],
    );
    expect(cases).toEqual([
      ['expect: throughput.tps > 1', 'system-out'],
      ['expect: latency.max < 1ms', 'failure'],
      ['observe: commits.lost > 1000', 'skipped'],
      ['expect: throughput.tps > 1', 'skipped'],
    ]);
    expect(tags[0]).toMatchObject({ tests: '4', failures: '1', errors: '0', skipped: '2' });
    const digests = tags.filter(({ name }) => name === 'digest').map(({ value }) => value);
    expect(digests).toEqual(runs.map(({ digest }) => digest));
  });

  it('is well-formed for any text', () => {
    const tags = tagsOf(renderJunit(hostileReport({ lawsBroken: [HOSTILE] })));
    expect(tags[0]).toMatchObject({ tests: '3', failures: '2', errors: '1' });
    expect(tags[0]!.name).toBe('=cmd|"a",b;\\ <x>&]]>\n# EOF\\u0000\\u001b[2J\ufffd\ufffd é');
  });
});

describe('OpenMetrics, backfilled by promtool', () => {
  /** Returns the stored samples as `{labels} value milliseconds`. */
  function backfill(file: string): string[] {
    const data = `${file}.data`;
    const made = spawn('promtool', ['tsdb', 'create-blocks-from', 'openmetrics', file, data]);
    expect([made.status, made.stderr]).toEqual([0, '']);
    mkdirSync(join(folder, data, 'wal'));
    return spawn('promtool', ['tsdb', 'dump', data]).stdout.trimEnd().split('\n');
  }
  let stored: string[] = [];
  const valuesOf = (name: string, ...labels: string[]) =>
    stored
      .filter((line) => [`__name__="${name}"`, ...labels].every((each) => line.includes(each)))
      .map((line) => Number(line.split(' ').at(-2)));
  const primary = ['variant="base"', 'instance="pg1"'];

  beforeAll(() => {
    stored = backfill('a.om');
  });

  it('stores every sample, at simulated time', () => {
    expect(stored.length).toBe(read('a.om').match(/^pg/gm)!.length);
    const times = new Set(stored.map((line) => Number(line.split(' ').at(-1)) / 1000 - START));
    expect([Math.min(...times), Math.max(...times)]).toEqual([0, 8]);
  });

  it('agrees with the JSON result', () => {
    const { metrics, series } = runs[0]!;
    const tps = valuesOf('pgherd_transactions_per_second', 'variant="base"');
    expect(tps).toEqual(series['throughput.tps']!.v);
    const commits = valuesOf('pg_stat_database_xact_commit', ...primary);
    expect(commits.at(-1)).toBeCloseTo(metrics['throughput.tps']! * 8, 6);
    expect(Math.max(...valuesOf('pg_stat_database_numbackends', ...primary))).toBe(5);
  });

  it('shows the faults', () => {
    const waiting = valuesOf('pg_stat_activity_count', ...primary, 'wait_event="SyncRep"');
    expect([Math.max(...waiting) > 0, waiting.at(-1)]).toEqual([true, 0]);
    const up = valuesOf('pg_up', 'variant="crash"', 'instance="pg1"');
    expect(up).toEqual(Array.from({ length: 201 }, (_, i) => Number(i < 100)));
    const ages = valuesOf('pg_replication_last_replay_seconds', 'variant="crash"', '"pg2"');
    expect(ages.at(-1)).toBeCloseTo(4, 0);
  });

  it('keeps hostile text inside its label', () => {
    writeFileSync(join(folder, 'hostile.om'), renderOpenMetrics(hostileReport(), 1000));
    const [line, ...rest] = backfill('hostile.om');
    expect(rest).toEqual([]);
    expect(line).toContain('variant="=cmd|\\"a\\",b;\\\\ <x>&]]>\\n# EOF');
    expect(line).toMatch(/\} 7 1000000$/);
  });

  it('has the metrics of the sample dashboard, whose queries are valid PromQL', () => {
    const file = new URL('../../docs/grafana-dashboard.json', import.meta.url);
    const panels: { targets: { expr: string }[] }[] = JSON.parse(readFileSync(file, 'utf8')).panels;
    const queries = panels.map(({ targets }) => targets[0]!.expr.replace('$window', '1m'));
    const rules = queries.map((expr, i) => ({ record: `panel${i}`, expr }));
    writeFileSync(join(folder, 'rules.yml'), JSON.stringify({ groups: [{ name: 'all', rules }] }));
    expect(spawn('promtool', ['check', 'rules', 'rules.yml']).status).toBe(0);
    for (const query of queries) expect(valuesOf(/pg\w+/.exec(query)![0])).not.toEqual([]);
  });
});

describe("the trace, read by Chrome DevTools' trace engine", () => {
  interface Node {
    entry: { name: string; cat: string; ts: number; dur?: number };
    children: Node[];
  }

  /** Returns the engine's trees of slices, by `process/thread`. */
  async function tracksOf(text: string): Promise<(name: string) => Node[]> {
    const { Handlers, Helpers } = await import('@paulirish/trace_engine');
    const { traceEvents } = JSON.parse(text);
    const { Meta } = Handlers.ModelHandlers;
    Meta.reset();
    for (const event of traceEvents) Meta.handleEvent(event);
    await Meta.finalize({});
    const { processNames, threadsInProcess, traceIsGeneric } = Meta.data();
    expect(traceIsGeneric).toBe(true);
    const tracks = [...threadsInProcess].flatMap(([pid, threads]) =>
      [...threads].map(([tid, { args }]) => {
        const events = traceEvents.filter((each: { tid: number; ph: string }) => {
          return each.tid === tid && each.ph !== 'M';
        });
        Helpers.Trace.sortTraceEventsInPlace(events);
        const { tree, entryToNode } = Helpers.TreeHelpers.treify(events);
        expect(entryToNode.size, 'slices that overlap are dropped').toBe(events.length);
        return { name: `${processNames.get(pid)!.args.name}/${args.name}`, roots: [...tree.roots] };
      }),
    );
    return (name) => tracks.filter((each) => each.name === name).flatMap(({ roots }) => roots);
  }
  const longest = (nodes: Node[]) => [...nodes].sort((a, b) => b.entry.dur! - a.entry.dur!)[0]!;
  const namesOf = (nodes: Node[]) => nodes.map(({ entry }) => entry.name);

  it('has the slowest transaction, with its statements and wait events', async () => {
    const track = await tracksOf(read('a.trace'));
    const slowest = track('base: clients app/slowest');
    expect(slowest.length).toBeLessThanOrEqual(50);
    expect(longest(slowest).entry.dur! / 1e6).toBeCloseTo(runs[0]!.metrics['latency.max']!, 5);
    const commits = slowest.flatMap(({ children }) =>
      children.filter((c) => c.entry.name === 'END'),
    );
    const wait = longest(longest(commits).children).entry;
    expect([wait.name, wait.dur! > 500_000]).toEqual(['IPC.SyncRep', true]);
  });

  it('has the faults, outages, states and checkpoints of the JSON result', async () => {
    const track = await tracksOf(read('a.trace'));
    const faults = runs[0]!.events.filter(({ kind }) => kind === 'fault');
    expect(track('base: cluster/fault').map(({ entry }) => [entry.ts / 1e6, entry.name])).toEqual(
      faults.map(({ t, text }) => [t, text]),
    );
    expect(namesOf(track('base: server pg1/checkpoints'))).toEqual(['requested checkpoint']);
    expect(namesOf(track('crash: server pg1/state'))).toEqual(['primary', 'crashed']);
    const [outage] = track('crash: cluster/outages');
    expect(outage!.entry).toMatchObject({ name: runs[1]!.outages[0]!.kind, ts: 4e6, dur: 4e6 });
  });

  it('has the series as counters', () => {
    const events: { name: string; args: { value: number } }[] = JSON.parse(
      read('a.trace'),
    ).traceEvents;
    const values = events.filter(({ name }) => name === 'throughput.tps').map((e) => e.args.value);
    expect(values).toEqual(runs.flatMap(({ series }) => series['throughput.tps']!.v));
  });

  it('keeps hostile text', async () => {
    const track = await tracksOf(renderTrace(hostileReport()));
    expect(namesOf(track('cluster/fault'))).toEqual([HOSTILE]);
  });
});
