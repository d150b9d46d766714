import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { runProgram } from '../../src/cli/program.ts';
import { stepCounter, watchAgentSteps } from '../../src/workers/agent-watch.ts';
import { cachingExecutor } from '../../src/workers/cache/executor.ts';
import { ResultStore } from '../../src/workers/cache/store.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { inlineExecutor } from './inline-executor.ts';
import { stubIo } from './stub.ts';

const folder = temporaryFolder();

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const TEXT = `duration: 4s
warmup: 0s
servers: {pg1: {}, pg2: {standby_of: pg1}}
agents: {one: {failover_time: 1s}}
workload: {pgbench: {scale: 1}, clients: {app: {rate: 2/s, count: 1, connect: pg1}}}
invariants: [noSplitBrain]
hunt: {duration: 20s, faults: [crash]}
`;
const scenario = file('pair.yaml', TEXT);
const script = (name: string, body: string) =>
  file(name, `export default function* (agent) {\n${body}\n}\n`);

async function command(words: string[], execute = inlineExecutor(model)) {
  const io = stubIo({ model, execute });
  const status = await runProgram(words, io);
  return { status, out: io.stdout.text, err: io.stderr.text };
}

describe('--agent', () => {
  const idle = script('idle.mjs', '');

  test.each([
    [['run', scenario], 'pass --agent FILE'],
    [['hunt', scenario], 'pass --agent FILE'],
    [['run', scenario, '--agent', 'absent.mjs'], 'absent.mjs: no such file'],
    [['run', scenario, '--agent', file('bad.mjs', 'throw 1')], 'cannot be loaded'],
    [['run', scenario, '--agent', idle, '--set', 'agents=null'], 'declares no agent'],
    [['run', scenario, '--agent', idle, '--queue', 'unused'], 'cannot be used with'],
  ])('%# is bad input', async (words, message) => {
    const { status, err } = await command(words);
    expect([status, err]).toEqual([2, expect.stringContaining(message)]);
  });

  test.each(['run', 'explain', 'hunt'])('%s reports an agent that throws', async (name) => {
    const throwing = script('throws.mjs', "yield* agent.sleep('1s');\nthrow new Error('oops');");
    const { status, err } = await command([name, scenario, '--agent', throwing]);
    expect(status).toBe(2);
    expect(err).toMatch(/agent one at [\d.]+ s: threw Error: oops\n +at .*throws\.mjs:\d/);
    expect(err).toMatch(/to reproduce: pgherd run .* --agent \S+throws\.mjs\n$/);
  });

  test('the command that replays a counterexample has the flag', async () => {
    const rash = script('rash.mjs', "yield* agent.promote('pg2');");
    const out = join(folder, 'found.yaml');
    const hunted = await command(['hunt', scenario, '--agent', rash, '--out', out]);
    expect(hunted.out).toContain(`to reproduce: pgherd run ${out} --agent ${rash}\n`);
    expect((await command(['run', out, '--agent', rash])).status).toBe(1);
  });

  test('a hunt without any promotion says so', async () => {
    const { status, err } = await command(['hunt', scenario, '--agent', idle, '--runs', '1']);
    expect([status, err]).toEqual([0, expect.stringContaining('no agent promoted a standby')]);
  });

  test('results are not cached', async () => {
    const inner = vi.fn(inlineExecutor(model));
    const store = new ResultStore(join(folder, 'cache'), 1e7);
    const execute = cachingExecutor(inner, store, () => 'build');
    for (const _ of [1, 2]) await command(['run', scenario, '--agent', idle], execute);
    expect(inner).toHaveBeenCalledTimes(2);
  });

  test("a queue's worker loads no code", async () => {
    const loaded = await model.load({ file: 'x', text: TEXT, agent: idle, sealed: true }, []);
    const [refusal] = await loaded.scenario.runs[0].refusals();
    expect(refusal.why).toContain('has no code');
  });
});

describe('the watch on a thread', () => {
  afterEach(() => vi.useRealTimers());

  test('reports only a step that does not end', () => {
    vi.useFakeTimers();
    const onStuck = vi.fn();
    const count = stepCounter(watchAgentSteps(onStuck).steps);
    for (const isInside of [true, false, true, false, true]) {
      count(isInside);
      vi.advanceTimersByTime(isInside ? 4000 : 60_000);
    }
    expect(onStuck).not.toHaveBeenCalled();
    vi.advanceTimersByTime(60_000);
    expect(onStuck).toHaveBeenCalledOnce();
  });
});
