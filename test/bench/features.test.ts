import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inWorkspace } from '../../bench/commands/catalog.ts';
import { lineOf, rowsNamed } from '../../bench/features/section.ts';

test('a list selects all interfaces of a feature, or a single one', () => {
  const names = rowsNamed('run,drill/library').map(({ name }) => name);
  expect(names).toEqual(['run/command', 'run/library', 'drill/library']);
  expect(() => rowsNamed('mark/browser')).toThrow('unknown feature mark/browser; use one of run/');
});

test("a row's growth is the ratio of its CPU times", () => {
  const [row] = rowsNamed('drill/command');
  expect(lineOf(row, { seconds: 10, cpuSeconds: 15 }, { seconds: 50, cpuSeconds: 60 })).toBe(
    '| drill | command | 3 servers; 30 servers | 10 s (15 s) | 50 s (60 s) | 4 |',
  );
});

test('`mark` is timed on its own answers, and not on those of the README', () =>
  inWorkspace(async ({ cwd }) => {
    const [{ feature }] = rowsNamed('mark');
    feature.input.write(cwd, 1);
    const folder = feature.command(1).split(' ').at(-1);
    expect(`${readdirSync(join(cwd, folder)).length} answers`).toBe(feature.input.describe(1));
  }));
