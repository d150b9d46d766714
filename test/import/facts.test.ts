import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { Draft } from '../../src/import/draft.ts';
import { readerFor } from '../../src/import/readers.ts';
import { buildCluster } from '../../src/import/topology/build/build.ts';
import { reconcile } from '../../src/import/topology/build/reconcile.ts';
import { inventoryOf } from '../../src/import/topology/inventory.ts';
import { readYaml } from '../../src/scenario/document/yaml.ts';
import { importTexts } from './harness.ts';

const member = (name: string) => `scope: shop\nname: ${name}\netcd3:\n  hosts: e1\n  port: 2379\n`;

test('facts have their place, and building a cluster does not change them', () => {
  const files = Object.entries({
    'members.yml': `# two\n${member('a')}---\n${member('b')}tags: {nosync: true}`,
    'haproxy.cfg': 'listen pg\n bind *:5000\n server a a:5432 check\n server c c:5432 check',
    'pgbouncer.ini': '[databases]\nshop = port=5000',
    'pgbackrest.conf': '[global]\nrepo1-host=a',
  }).map(([name, text]) => ({ file: { name, text }, reader: readerFor({ name, text }) }));
  const inventory = inventoryOf(files);
  expect(inventory.patroni.map(({ line }) => line)).toEqual([2, 8]);
  const [first, second] = [new Draft(), new Draft()];
  for (const draft of [first, second]) buildCluster(reconcile(inventory, draft), draft, {}, 0);
  expect(first.keys(['servers'])).toEqual(['a', 'b']);
  expect(second).toEqual(first);
  expect(JSON.stringify(inventory)).toBe(JSON.stringify(inventoryOf(files)));
});

// importTexts also tries the other order.
describe('precedence does not come from the order of the arguments', () => {
  test.each([
    ['postgresql.auto.conf', 'postgresql.conf', false],
    ['conf.d/memory.conf', 'postgresql.conf', false],
    ['postgresql.conf', 'postgresql.base.conf', false],
    ['primary/postgresql.conf', 'standby/postgresql.auto.conf', false],
    ['b/postgresql.conf', 'a/postgresql.conf', true],
  ])('%s overrides %s', async (winner, loser, isWarned) => {
    const { scenario, notes } = await importTexts({
      [winner]: 'work_mem = 64MB',
      [loser]: 'work_mem = 8MB',
      'standby/standby.signal': '',
    });
    expect(parse(scenario).postgresql.work_mem).toBe('64MB');
    expect(notes.some(({ text }) => text.includes(`taken from ${winner}`))).toBe(isWarned);
  });

  test.each([
    ['compose.override.yml', 'docker-compose.yml', 'image: postgres, '],
    ['big.yml', 'compose.yaml', 'image: postgres, '],
    ['big.yml', 'stack.yml', ''],
  ])('%s overrides %s', async (winner, loser, image) => {
    const { scenario } = await importTexts({
      [winner]: `services: {db: {${image}cpus: 8}}`,
      [loser]: 'services: {db: {image: postgres, cpus: 2}}',
    });
    expect(parse(scenario).hardware.db.cores).toBe(8);
  });
});

test("Terraform's backup_configuration is known, unlike a strange key in it", async () => {
  const settings = [{ backup_configuration: [{ enabled: true, standby_moon: true }] }];
  const values = { name: 'shop', database_version: 'POSTGRES_16', settings };
  const resources = [{ type: 'google_sql_database_instance', name: 'shop', values }];
  const state = JSON.stringify({ values: { root_module: { resources } } });
  const { notes } = await importTexts({ 'state.json': state });
  expect(notes.flatMap(({ unread }) => (unread?.name === 'keys' ? unread.what : []))).toEqual([
    expect.stringMatching(/: standby_moon$/),
  ]);
});

describe('damage from pasting is named first, in an import and in a scenario', () => {
  const text = member('a');
  test.each([
    ['Tabs', 4, text.replaceAll('  ', '\t')],
    ['Tabs', 5, text.replace('  port', '\tport')],
    ['non-breaking space', 4, text.replaceAll('  ', '\u00a0 ')],
    ['non-breaking space', 5, text.replace('  port', ' \u00a0port')],
    ['non-breaking space', 1, text.replaceAll(' ', '\u00a0')],
    ['Markdown code fence', 1, `\`\`\`yaml\n${text}\`\`\`\n`],
    ['Markdown code fence', 2, `Try this file.\n\`\`\`\n${text}\`\`\`\n`],
    ['Markdown code fence', 6, `${text}\`\`\`\n`],
  ])('%s on line %i', async (what, line, damaged) => {
    await expect(importTexts({ 'p.yml': damaged })).rejects.toThrow(
      new RegExp(`^p.yml:${line}:.*${what}`),
    );
    expect(readYaml(damaged).errors[0].why).toContain(what);
  });

  test('the same characters are valid in text', () => {
    const valid = 'a: |\n  \u00a0x\n  ```\n  \ty\nb: "x\n  \u00a0y"\nc: 5\u00a0GB\n# d:\u00a0\n';
    expect(readYaml(valid).source.value).toEqual(parse(valid));
  });
});
