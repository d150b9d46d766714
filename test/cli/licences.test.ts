import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { asset, ROOT } from '../../src/platform/assets.ts';

it.each([
  ['report.js', ['uplot', 'd3-scale']],
  ['player.js', ['uplot', 'd3-scale', 'preact']],
  ['player-worker.js', ['zod', 'yaml', 'immer', 're2js']],
] as const)('%s carries the licences of its libraries', (name, libraries) => {
  const script = asset(name);
  for (const library of libraries) {
    const licence = readFileSync(new URL(`node_modules/${library}/LICENSE`, ROOT), 'utf8');
    expect(script.includes(licence.trim()), library).toBe(true);
  }
});
