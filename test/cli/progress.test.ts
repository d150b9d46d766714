import { afterEach, expect, test, vi } from 'vitest';
import { Progress } from '../../src/cli/progress.ts';
import { Recorder } from './stub.ts';

afterEach(() => vi.restoreAllMocks());

/** Returns what a pipe gets from consecutive runs that take `seconds` each. */
function piped(seconds, { runs = 1, quiet = false } = {}) {
  let now = 1000;
  vi.spyOn(performance, 'now').mockImplementation(() => now);
  const output = new Recorder(false);
  for (let run = 0; run < runs; run++) {
    const progress = new Progress(output, ['base'], [seconds], quiet);
    for (let second = 1; second <= seconds; second++) {
      now += 1000;
      progress.advance(0, second);
    }
    progress.clear();
  }
  return output.text;
}

test('a pipe gets plain lines, after 10 s and then at growing intervals of up to a minute', () => {
  const lines = piped(200).trimEnd().split('\n');
  const percents = lines.map(
    (line) => /^progress: 0 of 1 runs, ([\d.]+) ?%, .* left: base$/.exec(line)[1],
  );
  expect(percents.map((percent) => 2 * Number(percent))).toEqual([10, 30, 70, 130, 190]);
});

test('short and quiet commands print nothing', () => {
  expect([piped(9), piped(200, { quiet: true })]).toEqual(['', '']);
});

test('many short stages count as one long command', () => {
  expect(piped(4, { runs: 10 }).match(/^progress/gm)).toHaveLength(2);
});
