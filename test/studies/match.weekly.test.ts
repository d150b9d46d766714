/** The quality of an imported scenario's match in `run`, `capacity` and `size`. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { EXIT } from '../../src/cli/exit.ts';
import { EXTRAPOLATION } from '../../src/measure/error-ranges.ts';
import { errorOf } from '../../src/run/confidence.ts';
import { watchForFailure } from '../../src/run/experiment/certain-failure.ts';
import { findSize } from '../../src/studies/size/size.ts';
import { useFixedErrors } from '../helpers/fixed-errors.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';
import { loaded, stubSimulator } from './size-stub.ts';

useFixedErrors();

const folder = temporaryFolder();

/** The server took 100 ms a second and 20% of its CPU; the model takes `ratio` times that. */
const measured = (ratio, more = {}) => ({
  instance: 'm7g.large',
  cores: 2,
  cpu_utilization: '20%',
  period_seconds: 60,
  totals: { execution_time: '100ms', buffers: 1000 },
  model: {
    execution_time: `${100 * ratio}ms`,
    buffers: 1000,
    busy_cores: 0.4 * ratio,
    overlap: '95%',
  },
  ...more,
});

const scenario = (section, more = {}) =>
  JSON.stringify({
    duration: '2s',
    warmup: '500ms',
    hardware: { db: { instance: 'm7g.large', speed: 0.01 } },
    servers: { pg1: {} },
    workload: {
      pgbench: { scale: 1 },
      clients: { app: { count: 8, rate: '20/s', run: 'select-only', connect: 'pg1' } },
    },
    slo: ['latency.p99 < 500ms'],
    size: { instances: ['m7g.large'], disks: ['gp3'] },
    measured: section,
    ...more,
  });

let files = 0;
async function pgherd(command, text, ...words) {
  const file = join(folder, `shop${files++}.yaml`);
  writeFileSync(file, text);
  const outputs = ['--json', `${file}.json`, '--html', `${file}.html`];
  const hasOutputs = !['check', 'explain'].includes(command);
  const done = await pgherdInProcess([command, file, ...(hasOutputs ? outputs : []), ...words]);
  const read = (ending) => (hasOutputs ? readFileSync(`${file}.${ending}`, 'utf8') : 'null');
  const out = done.out.replace(/\s+/g, ' ');
  return { ...done, out, json: JSON.parse(read('json')), page: read('html') };
}

const codesOf = ({ codedWarnings = [] }) => codedWarnings.map(({ code }) => code);
const capacity = (text, ...words) =>
  pgherd('capacity', text, '--no-confirm', '--transactions', '300', ...words);

describe('the error range', () => {
  function rangeOn(db, section) {
    const { hosts, measured } = loaded(scenario(section, { hardware: { db } })).scenario;
    const { machine } = [...hosts.values()][0];
    return errorOf(machine, measured, 'remote-client');
  }
  const unnamed = { instance: undefined };

  test.each([
    ['another size', { instance: 'm7g.4xlarge' }, {}],
    ['the same family on RDS', { instance: 'm7g.large' }, { instance: 'db.m7g.large' }],
    ['a CPU that neither names', { cores: 2 }, unnamed],
  ])('on %s is the match and the extrapolation', (_, db, more) => {
    const { low, high, basis } = rangeOn(db, measured(0.8, more));
    expect(basis).toBe('measured-cpu');
    expect(high).toBeCloseTo(EXTRAPOLATION.slower / 0.8, 1);
    expect(low).toBeCloseTo(0.8 / EXTRAPOLATION.faster, 2);
  });

  test.each([
    ['another family', { instance: 'm7i.large' }, {}],
    ['an instance, if the measured CPU is unknown', { instance: 'm7g.large' }, unnamed],
    ['far more cores', { instance: 'm7g.16xlarge' }, {}],
  ])('on %s widens the range of default costs', (_, db, more) => {
    const [fitted, plain] = [rangeOn(db, measured(0.8, more)), rangeOn(db, undefined)];
    expect(fitted.high).toBeCloseTo(Math.max(plain.high, EXTRAPOLATION.slower) / 0.8, 1);
    expect(fitted.low).toBeCloseTo(Math.min(plain.low, 1 / EXTRAPOLATION.faster) * 0.8, 2);
  });

  test('of a scenario that was never fitted is that of default costs', () => {
    const db = { instance: 'm7g.large' };
    expect(rangeOn(db, measured(1, { model: undefined }))).toEqual(rangeOn(db, undefined));
  });
});

describe('run', () => {
  /** The slow CPU takes a second to open the connections, which must not count in the SLO. */
  const CONNECTED = { warmup: '1500ms', duration: '3s' };

  test.each([
    ['good', measured(1.05), []],
    ['fair', measured(1.3), ['inexact-match']],
    ['poor', measured(3), ['inexact-match']],
    ['unknown', measured(1, { model: undefined }), ['unverified']],
    ['good', measured(1, { other_databases: '10%' }), ['other-databases']],
    ['good', measured(1, { instance: undefined }), ['assumed-value']],
  ])('states a match that is %s (case %#)', async (verdict, section, codes) => {
    const { status, out, page, json } = await pgherd('run', scenario(section, CONNECTED));
    for (const text of [out, page]) expect(text).toContain(`Match with the server: ${verdict}`);
    expect(json.runs[0].match === null ? 'unknown' : json.runs[0].match.verdict).toBe(verdict);
    expect(codesOf(json.runs[0])).toEqual(codes);
    // Without a fit, nothing bounds the error.
    expect(status).toBe(verdict === 'unknown' ? EXIT.inconclusive : 0);
  });

  test('says nothing of a match without measurements, unless the file is an import', async () => {
    const plain = await pgherd('run', scenario(undefined, CONNECTED));
    expect(plain.json.runs[0]).not.toHaveProperty('match');
    expect(codesOf(plain.json.runs[0])).toEqual([]);
    const imported = `# Written by \`pgherd import\`.\n${scenario(undefined, CONNECTED)}`;
    const [ran, found] = [await pgherd('run', imported), await capacity(imported)];
    expect(codesOf(ran.json.runs[0])).toEqual(['unverified']);
    expect(codesOf(found.json.variants[0])).toContain('unverified');
    expect([ran.status, found.status]).toEqual([0, 0]);
  });

  test.each([
    [0, '128MB', false],
    [0, '1MB', true],
    [1, '1MB', false],
  ])('with %d reads measured and %s, reads are unmeasured: %s', async (reads, size, warns) => {
    const statements = { lookup: { calls: '20/s', buffers_hit: 3, buffers_read: reads } };
    const text = scenario(measured(1, { statements }), { postgresql: { shared_buffers: size } });
    const { json } = await pgherd('run', text);
    expect(codesOf(json.runs[0]).includes('unmeasured-reads')).toBe(warns);
  });

  test('explain states the match', async () => {
    expect((await pgherd('explain', scenario(measured(1.3)))).out).toContain('server: fair');
  });
});

describe('capacity', () => {
  test('gives a range of loads if CPU is the limit, and names other databases', async () => {
    // On the slow CPU, opening the connections would decide the capacity of such short runs.
    const costly = {
      hardware: { db: { instance: 'm7g.large' } },
      workload: {
        pgbench: { scale: 1 },
        transactions: { read: '-- name: lookup\nSELECT 1;' },
        statements: { lookup: { startup_time: '20ms' } },
        clients: { app: { count: 8, rate: '20/s', run: 'read' } },
      },
      slo: ['latency.p99 < 100ms'],
    };
    const { status, out, json } = await capacity(
      scenario(measured(0.8, { other_databases: '20%' }), costly),
    );
    const [found] = json.variants;
    expect([found.bottleneck.kind, found.ranges.limit]).toEqual(['cpu', 'cpu']);
    expect(found.capacity.load / found.range.low).toBeCloseTo(EXTRAPOLATION.slower / 0.8, 1);
    const highest = (found.capacity.load * EXTRAPOLATION.faster) / 0.8;
    expect(Math.abs(found.range.high / highest - 1)).toBeLessThan(0.005);
    expect(out).toMatch(/would\s+reach\s+[\d.]+\s+to\s+[\d.]+\s+tps/);
    expect(found.codedWarnings).toContainEqual(
      expect.objectContaining({ code: 'other-databases', share: 0.2 }),
    );
    // With their work, the limit on latency could break below that capacity.
    expect(status).toBe(EXIT.inconclusive);
  });

  test('is inconclusive with a poor match, unless a check fails', async () => {
    const { status, out, page, json } = await capacity(scenario(measured(3)));
    expect(out).toMatch(/^shop\d+: The scenario does not match the real server/);
    for (const text of [out, page]) expect(text).not.toContain('Capacity is');
    expect(json.variants[0].match.verdict).toBe('poor');
    expect(status).toBe(3);
    expect((await capacity(scenario(measured(3)), '--slo', 'latency.p99 < 1us')).status).toBe(1);
  });
});

describe('size', () => {
  test('keeps its margin after a rough match, but widens the range and warns', async () => {
    const hardware = { db: { instance: 'm7g.large' } };
    const size = { instances: ['m7g.large', 'm7g.xlarge'], disks: ['gp3'] };
    const { speed } = loaded(scenario(undefined, { hardware })).scenario.hardware.get('db');
    // Two cores carry the load, but without the margin.
    const busy = 0.6;
    const { simulator } = stubSimulator({ demands: { app: (busy * 2 * speed) / 20 } });
    const sized = (ratio) => {
      const text = scenario(measured(ratio), { hardware, size, slo: ['latency.p99 < 2s'] });
      return findSize(loaded(text), simulator);
    };
    const [exact, rough] = [await sized(1), await sized(0.7)];
    expect(rough.recommended.choice).toEqual(exact.recommended.choice);
    expect(rough.recommended.cpuError.high).toBeGreaterThan(exact.recommended.cpuError.high);
    expect(rough.winner.choice.instance).toBe('m7g.large');
    expect(rough.recommended.choice.instance).toBe('m7g.xlarge');
    expect(codesOf(rough)).toContain('inexact-match');
  });

  test('recommends and writes nothing with a poor match', async () => {
    const file = join(folder, 'sized.yaml');
    const text = scenario(measured(1, { other_databases: '86%' }));
    const { status, out, page, json } = await pgherd('size', text, '--out', file);
    expect(json).toMatchObject({ match: { verdict: 'poor' }, recommended: null, written: null });
    expect(json.winner.choice.instance).toBe('m7g.large');
    expect(codesOf(json).filter((code) => code === 'other-databases')).toHaveLength(1);
    for (const shown of [out, page]) {
      expect(shown).toContain('nothing is recommended');
      expect(shown).toContain('other databases have 86%');
      expect(shown).not.toContain('★');
    }
    expect([status, existsSync(file)]).toEqual([3, false]);
  });
});

describe('guessed parameter values', () => {
  const select = (column) => `SELECT * FROM notes WHERE ${column} > $1 LIMIT 5;`;
  const workload = {
    schema: 'CREATE UNLOGGED TABLE notes (id int PRIMARY KEY, a int, b int, c int);',
    statistics: { notes: { rows: 1000 } },
    transactions: {
      read: `-- name: heavy\n${select('a')}\n-- name: light\n${select('b')}\n${select('c')}`,
      write: '-- name: edit\nUPDATE notes SET a = 1 WHERE id = 1;',
    },
    clients: { app: { count: 1, rate: '5/s', run: { read: 1, write: 1 }, connect: 'pg1' } },
  };
  const statements = {
    heavy: { calls: '10/s', execution_time: '9.9ms' },
    light: { calls: '10/s', execution_time: '0.1ms' },
    edit: { calls: '1/s', execution_time: '0.1ms' },
  };
  const withMatch = (ratio) => scenario(measured(ratio, { statements }), { workload });

  test.each([
    ['of fitted statements', 1.3, 2],
    ['of statements with little time, if the match is poor', 3, 1],
  ])('%s are counted in one warning', async (_, ratio, count) => {
    const { codedWarnings } = (await pgherd('run', withMatch(ratio))).json.runs[0];
    const about = (words) => codedWarnings.filter(({ text }) => text.includes(words));
    expect(codedWarnings.filter(({ code }) => code === 'minor-guesses')).toMatchObject([{ count }]);
    expect(about('guessed parameter values')).toHaveLength(3 - count);
    expect(about('unlogged')).not.toEqual([]);
  });

  test('are all listed by check', async () => {
    const { err } = await pgherd('check', withMatch(1), '--no-estimate');
    expect(err.match(/guessed parameter values/g)).toHaveLength(3);
  });
});

describe('a guessed grouping', () => {
  const running = (run) => ({
    pgbench: { scale: 1 },
    clients: { app: { count: 8, rate: '20/s', run, connect: 'pg1' } },
  });
  const guessed = (more) =>
    scenario(measured(1), {
      hardware: { db: { instance: 'm7g.large' } },
      assumptions: [{ code: 'grouping', key: 'workload.transactions' }],
      workload: running({ 'select-only': 3, 'simple-update': 1 }),
      ...more,
    });

  test('decides the latency of reads if nothing writes', async () => {
    const more = { workload: running('select-only'), slo: ['latency.read.p99 < 1s'] };
    expect((await pgherd('run', guessed(more))).json.runs[0].slo[0].holds).toBe(true);
  });

  test('lets no undecided check stop a trial', () => {
    const stops = (check) => {
      let acknowledge = (..._: number[]) => {};
      const workload = {
        acknowledged: {
          observe: (observer) => {
            acknowledge = observer;
          },
        },
      };
      const run = {
        groups: [],
        transactions: [{ name: 't', writes: !check.includes('.read') }],
        workload,
      };
      const hasFailed = watchForFailure(run, loaded(guessed({ slo: [check] })).scenario, {
        missesBy: 1,
      });
      for (let i = 0; i < 5000; i++) acknowledge(1e9, 0, 0, 1e9);
      return hasFailed();
    };
    expect(['', '.read', '.write'].map((kind) => stops(`latency${kind}.p99 < 1ms`))).toEqual([
      true,
      false,
      false,
    ]);
  });

  test.each([
    ['size', 'winner', ['--out', join(folder, 'guessed.yaml')]],
    ['compare', 'recommendation', ['--designs', 'rds', '--verbose']],
  ])('%s answers, and leaves the check undecided', async (command, answer, words) => {
    const text = guessed({ slo: ['latency.write.p99 < 1us'] });
    const { json, out, page, status } = await pgherd(command, text, ...words);
    expect(json[answer]).toBeTruthy();
    if (command === 'compare')
      expect(json.designs.at(-1).figures.unsplitLatency.p99).toBeGreaterThan(0);
    expect(status).toBe(EXIT.inconclusive);
    for (const shown of [out, page]) {
      expect(shown).toMatch(/is undecided.*log_transaction_sample_rate/);
      expect(shown).not.toMatch(/read \(ms\)|would miss latency.write|write latency would/);
    }
  });

  test('decides no limit on the latency of reads or writes', async () => {
    const slo = ['latency.read.p99 < 1s', 'clients.app.latency.read.p50 < 1us', 'latency.p99 < 1s'];
    const { json, out } = await pgherd('run', guessed({ slo }));
    expect(json.runs[0].slo.map((each) => each.undecided ?? false)).toEqual([true, true, false]);
    expect(out).toContain('log_transaction_sample_rate');
  });

  test('shows the statements that slowed instead', async () => {
    const variants = { slow: { set: { 'hardware.db.speed': 0.1 } } };
    const { out, page } = await pgherd('run', guessed({ variants }));
    expect(out).not.toMatch(/(read|write) latency/);
    for (const text of [out, page]) expect(text).toMatch(/SELECT abalance.* takes .* in .*slow/);
  });
});
