import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runProgram } from '../../src/cli/program.ts';
import type { Job, TaskOutcome } from '../../src/workers/tasks.ts';
import { threadExecutor } from '../../src/workers/threads.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { inlineExecutor } from './inline-executor.ts';
import { stubIo, stubModel } from './stub.ts';

const execute = threadExecutor(new URL('./stub-worker.ts', import.meta.url));

function hooks(signal = new AbortController().signal) {
  const done: number[] = [];
  return { done, signal, onProgress: () => {}, onDone: (task: number) => done.push(task) };
}

function job(runs: string, jobs: number): Job {
  const text = `runs: ${runs}`;
  const count = Object.keys(JSON.parse(runs)).length;
  const tasks = Array.from({ length: count }, (_, run) => ({ run, seed: 1 }));
  return { source: { file: 'x.yaml', text }, set: [], tasks, jobs };
}

function namesOf(outcomes: TaskOutcome[]): string[] {
  return outcomes.map((each) => {
    if ('refused' in each) return 'refused';
    if ('tried' in each) return each.tried.digest;
    return 'result' in each ? each.result.variant : each.fault.message;
  });
}

describe('threads', () => {
  it('give the same results in the same order for any thread count', async () => {
    const runs = '{"a": {"takes": 80}, "b": {"takes": 1}, "c": {}, "d": {"takes": 5}}';
    const expected = await inlineExecutor(stubModel)(job(runs, 1), hooks());
    for (const jobs of [1, 2, 3, 9]) {
      expect(await execute(job(runs, jobs), hooks())).toEqual(expected);
    }
  });

  it('produce the same JSON for one job and for four', async () => {
    const json = async (jobs: string) => {
      const io = stubIo({ execute });
      await runProgram(['run', 'alpha', '--seeds', '2', '--jobs', jobs, '--json', '-'], io);
      return io.stdout.text;
    };
    const alone = await json('1');
    expect(JSON.parse(alone).runs).toHaveLength(6);
    expect(await json('4')).toBe(alone);
  });

  it('stop at the first internal error in task order, not time order', async () => {
    const late = '{"throws": "late", "takes": 60}';
    const runs = `{"a": {"takes": 60}, "b": ${late}, "c": {"throws": "early"}, "d": {}}`;
    for (const jobs of [1, 3]) {
      const outcomes = await execute(job(runs, jobs), hooks());
      expect(namesOf(outcomes)).toEqual(['a', 'RangeError: late']);
    }
  });

  it('keep the other variants of a run after an internal error', async () => {
    const folder = temporaryFolder(onTestFinished);
    const [file, page] = [join(folder, 'it.yaml'), join(folder, 'it.html')];
    writeFileSync(file, 'runs: {base: {throws: early}, b: {takes: 30}, c: {throws: late}, d: {}}');
    const json = async (jobs) => {
      const io = stubIo({ execute });
      const words = ['run', file, '--seeds', '2', '--jobs', jobs, '--json', '-', '--html', page];
      words.push('--junit', join(folder, 'it.xml'));
      expect(await runProgram(words, io)).toBe(70);
      return io.stdout.text;
    };
    const alone = await json('1');
    const { runs, internalErrors } = JSON.parse(alone);
    expect(runs.map(({ variant }) => variant)).toEqual(['b', 'b', 'd', 'd']);
    expect(internalErrors.map(({ variant }) => variant)).toEqual(['base', 'c']);
    expect(await json('3')).toBe(alone);
    expect(readFileSync(page, 'utf8')).toContain('<code>c</code> has no results');
    expect(readFileSync(join(folder, 'it.xml'), 'utf8')).toMatch(/<testsuites .*errors="2"/);
  });

  it('end a hunt at the first violation, then serve the next list', async () => {
    const source = { file: 'x.yaml', text: 'runs: {"a": {"breaksAt": [5, 7]}}' };
    const trial = { duration: 1, faults: [], sessions: {}, invariant: null };
    const tasks = Array.from({ length: 9 }, (_, seed) => {
      return { run: 0, seed, trial: { ...trial, seed } };
    });
    for (const jobs of [1, 4]) {
      for (const from of [0, 3]) {
        const hunt = { source, set: [], tasks: tasks.slice(from), jobs };
        const expected = ['0', '1', '2', '3', '4', '5'].slice(from);
        expect(namesOf(await execute(hunt, hooks()))).toEqual(expected);
      }
    }
  });

  it('exit soon after an interrupt', async () => {
    const controller = new AbortController();
    const { done, ...rest } = hooks(controller.signal);
    const started = job('{"a": {"takes": 60000}, "b": {"takes": 60000}}', 2);
    setTimeout(() => controller.abort(), 50);
    expect(await execute(started, { ...rest })).toEqual([]);
    expect(done).toEqual([]);
  });

  it('report progress of each task', async () => {
    const seen: number[] = [];
    const { signal, onDone } = hooks();
    const onProgress = (task: number) => seen.push(task);
    await inlineExecutor(stubModel)(job('{"a": {}, "b": {}}', 1), { onProgress, onDone, signal });
    expect(seen).toEqual([0, 1]);
  });
});
