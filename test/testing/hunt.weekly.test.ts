import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { runProgram } from '../../src/cli/program.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import { Hunt } from '../../src/testing/hunt.ts';
import { explain } from '../../src/testing/replay.ts';
import { CONSISTENCY, conduct, type Found } from '../../src/testing/trial.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { inlineExecutor } from '../cli/inline-executor.ts';
import { stubIo } from '../cli/stub.ts';

const scenarios = new URL('../../scenarios', import.meta.url).pathname;

function runsOf(text: string) {
  const loaded = loadScenario(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.runs;
}

const text = readFileSync(`${scenarios}/failover/hunted-cluster.yaml`, 'utf8');
const runs = runsOf(text);

function huntIn(variant: string): Hunt {
  return new Hunt(runs.find((run) => run.variant === variant)!);
}

/** Runs the text of a replay. */
function replayed(text: string) {
  const [run] = runsOf(text);
  const result = simulate(run!);
  if ('refused' in result) throw new Error('refused');
  return { scenario: run!.scenario, result };
}

/** Runs at most `count` trials and treats the rest as passing, to bound shrinking. */
function atMost(count: number, attempt: Hunt['subject']['attempt']): Hunt['subject']['attempt'] {
  let left = count;
  return (trial) =>
    left-- > 0 ? attempt(trial) : { violation: null, unobserved: [], digest: '', events: [] };
}

describe('a hunt in three nodes under Patroni', () => {
  it('draws clock faults, and reports kinds without a valid target', () => {
    const hunted = 'faults: [clock_jump, clock_drift, reload], at_most: 1';
    const [run] = runsOf(text.replace(/^hunt:.*?^observe:/ms, `hunt: {${hunted}}\nobserve:`));
    const hunt = new Hunt(run!);
    expect([hunt.kinds, hunt.unfit]).toEqual([['clock_jump', 'clock_drift'], ['reload']]);
    const drawn = Array.from({ length: 20 }, (_, n) => JSON.stringify(hunt.trial(n).faults)).join();
    expect(drawn).toMatch(/"by":"-\d+s"/);
    expect(drawn).toMatch(/"ppm":\d+/);
  });

  const UNFENCED = sampleOf(['none', 'frozen-agent', 'frozen-machine', 'wrong-machine'], 2);

  it.each(UNFENCED)('breaks %s, by few faults that replay to the same digest', (variant) => {
    const hunt = huntIn(variant);
    const { attempt } = hunt.subject;
    const found = conduct(hunt.explore(0, 10), attempt)!;
    const shrunk = conduct(hunt.shrink(found), atMost(2, attempt));
    expect(shrunk.trial.faults.length).toBeLessThanOrEqual(3);
    const { result } = replayed(hunt.replayText('it', shrunk));
    expect(result.digest).toBe(shrunk.digest);
    expect(result.invariants).toMatchObject([{ name: 'noSplitBrain', verdict: 'broken' }]);
  });

  const FENCED = sampleOf(['watchdog', 'base', 'stonith'], 3);

  /** These include every pattern of schedule. `npm run validate:hunts` tries more. */
  it.each(FENCED)('does not break %s in 26 schedules', (variant) => {
    const hunt = huntIn(variant);
    expect(conduct(hunt.explore(0, 26), hunt.subject.attempt)).toBeNull();
  });
});

/** Two servers without an HA manager. */
const PAIR = `
name: pair
network: {zones: {a: us-east-1}}
hardware: {small: {cores: 2, memory: 1GB}}
servers: {pg1: {zone: a, hardware: small}, pg2: {zone: a, hardware: small, standby_of: pg1}}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients: {app: {rate: 5/s, run: write, connect: pg1}}
hunt: {faults: [slow_disk, promote], duration: 22s}
`;

describe('pgherd hunt', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'pgherd-'));
    writeFileSync(join(folder, 'pair.yaml'), PAIR);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  async function hunt(...words: string[]) {
    const io = stubIo({ model, execute: inlineExecutor(model), scenarios });
    const status = await runProgram(['hunt', join(folder, 'pair.yaml'), ...words], io);
    return { status, out: io.stdout.text, err: io.stderr.text };
  }

  it('explains what it has found, and writes its replay', async () => {
    const path = join(folder, 'found.yaml');
    const { status, out } = await hunt('--out', path);
    expect(status).toBe(1);
    const { scenario, result } = replayed(readFileSync(path, 'utf8'));
    expect(scenario.faults).toMatchObject([{ kind: 'promote' }]);
    expect(result.invariants).toMatchObject([{ name: 'noSplitBrain', verdict: 'broken' }]);
    expect(out).toContain('The invariant noSplitBrain is violated at ');
    expect(scenario.lesson).toContain(result.invariants[0]!.why);
    expect(scenario.lesson).toContain('One fault is enough to cause this');
    const [, printed] = /Faults: (.*)/.exec(out);
    expect([parse(printed)]).toEqual(parse(readFileSync(path, 'utf8')).faults);
    expect(out).toContain(`pgherd run ${path}`);
  });

  it('says which faults it did not draw, and why', async () => {
    const faults = 'hunt={faults: [{slow_disk: [pg2]}, promote], except: [promote], duration: 22s}';
    const { status, out } = await hunt('--runs', '1', '--set', faults);
    expect(status).toBe(0);
    const text = out.replace(/\s+/g, ' ');
    expect(text).toContain('Faults not drawn: promote (listed in `hunt.except`); crash,');
    expect(text).toMatch(/ pause,.* slow_disk of anything but \[pg2\],.*\(not listed in `hunt.f/);
    expect(text).toContain('noAcknowledgedLoss was not checked');
  });

  it('states the same coverage in its text and its JSON', async () => {
    const path = join(folder, 'hunt.json');
    const { out } = await hunt('--runs', '2', '--set', 'hunt.faults=[slow_disk]', '--json', path);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({
      verdict: 'held',
      coverage: { schedules: 2, led: ['pg1'], failovers: 0, lostHosts: [] },
    });
    expect(out).toMatch(/Servers that led: pg1, with 0 failovers.*No host was lost for good/s);
  });

  it('does not report an unexercised invariant as held', async () => {
    const reads = 'workload.transactions.write.builtin=select-only';
    const promises = 'invariants=[noSplitBrain, noAcknowledgedLoss]';
    const faults = 'hunt={faults: [slow_disk], duration: 22s}';
    const set = [reads, promises, faults].flatMap((each) => ['--set', each]);
    const { status, out } = await hunt('--runs', '2', ...set);
    expect(status).toBe(3);
    expect(out).toMatch(/^Inconclusive.*2 schedules passed.*Invariants checked: nothing\./s);
    expect(out).toContain('Never threatened, and so not checked: noSplitBrain.');
    expect(out).toContain('Never exercised, even without faults: noAcknowledgedLoss');
  });
});

describe('a failed consistency check', () => {
  const hunt = huntIn('base');
  const violation = {
    invariant: CONSISTENCY,
    at: 0,
    who: 'the simulator',
    why: 'a commit is missing',
  };
  const trial = { ...hunt.with([{ at: '1s', crash: 'pg2' }]), duration: 2e9 };
  const found: Found = { trial, violation, digest: '', events: [] };

  it('is an internal error, and its replay keeps all invariants', () => {
    expect(explain(found)).toMatch(/^Internal error: .* a commit is missing\. One fault is/);
    const [{ scenario }] = runsOf(hunt.replayText('it', found)) as [(typeof runs)[number]];
    expect(scenario.invariants).toEqual(runs[0]!.scenario.invariants);
    expect(scenario.title).toBe('A fault schedule that violates an internal consistency check');
  });
});
