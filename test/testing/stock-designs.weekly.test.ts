/** A stock design has only the causes that a hunt attributes to it, and none has a free remedy. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { DESIGNS } from '../../src/components/wiring/catalog.ts';
import { hunt } from './hunt-command.ts';

test.each(sampleOf(DESIGNS, 7))('$name', async ({ name }) => {
  const { status, err, counterexamples = [] } = await hunt([], ['--runs', '16'], { file: name });
  expect([0, 1], err).toContain(status);
  expect(counterexamples.filter(({ isKnown, remedy }) => !isKnown || !remedy.price)).toEqual([]);
});

test('two remedies that undo each other are one row', async () => {
  const { out, counterexamples, repaired } = await hunt(
    [
      ...['servers.pg3=null', 'supervisor=kubernetes', 'hunt.faults=[power_off, partition]'],
      'cloudnative_pg={zone: c, smartShutdownTimeout: 10}',
      'cloudnative_pg.postgresql.synchronous.dataDurability=preferred',
      'workload.clients.app.connect=cloudnative_pg.rw',
    ],
    ['--runs', '26'],
  );
  expect(counterexamples).toMatchObject([
    { name: 'cnpg-preferred-durability', treatment: 'choice', brings: 'cnpg-required-durability' },
  ]);
  expect(out.match(/^\d\. \S+/gm)).toEqual(['1. cnpg-preferred-durability']);
  expect(out).toContain('That change brings cnpg-required-durability');
  expect(readFileSync(repaired, 'utf8')).toContain('dataDurability: preferred');
});
