import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { formatProblem } from '../../src/scenario/problem.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const TEXT = `
hardware: {m: {cores: 2, profile: mine.json}}
servers: {pg1: {}}
workload:
  transactions: {read: {builtin: select-only}}
  clients: {app: {count: 1, run: read, connect: pg1}}
`;

async function load(profile: string | null) {
  const folder = temporaryFolder(onTestFinished);
  if (profile !== null) writeFileSync(join(folder, 'mine.json'), profile);
  const loaded = await model.load({ file: join(folder, 'scenario.yaml'), text: TEXT }, []);
  return loaded.ok ? [] : loaded.problems.map((each) => formatProblem(each).replaceAll(folder, ''));
}

describe('a hardware profile in a file', () => {
  test('is resolved relative to the scenario', async () => {
    expect(await load('{"costs": {"message": "5us"}}')).toEqual([]);
  });

  test('reports errors and a missing file at the reference in the scenario', async () => {
    const at = '/scenario.yaml:2:35: hardware.m.profile: ';
    expect(await load('{"costs": {"message": "5 apples"}}')).toEqual([
      expect.stringContaining(`${at}mine.json:1: costs.message: `),
    ]);
    expect(await load(null)).toEqual([expect.stringContaining(`${at}/mine.json: `)]);
  });
});
