import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { DATA_STORE, dataFile } from '../../src/site/data.ts';
import { sitePage } from '../../src/site/layout.ts';
import { scenarioData } from '../../src/site/scenarios/pack.ts';
import { scenarioPage } from '../../src/site/scenarios/pages.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

function pageOf(name: string, workload: string): string {
  const file = join(folder, `${name}.yaml`);
  const servers = 'hardware: {db: {cores: 2, memory: 8GB}}\nservers: {pg1: {hardware: db}}';
  writeFileSync(file, `title: A <b> title\nduration: 5s\n${servers}\nworkload:\n${workload}`);
  const data = scenarioData(name, file, folder);
  expect(data.text).toBe(readFileSync(file, 'utf8'));
  const page = scenarioPage(data, { id: 'topic', title: 'Topic' });
  return sitePage(page, { version: '0' }).content as string;
}

const CLIENTS = '  clients: {app: {count: 1, run: read}}\n';

test('a scenario that the player can run has a player and a link to the editor', () => {
  const page = pageOf(
    'plain',
    `  pgbench: {scale: 1}\n  transactions: {read: {builtin: select-only}}\n${CLIENTS}`,
  );
  expect(page).toContain('id="player"');
  expect(page).toContain('href="../editor.html#scenario=plain"');
  expect(page).toContain('<h1>A &lt;b&gt; title</h1>');
});

test('a scenario without its plans says why it has no player, and gives the command', () => {
  const sql = 'SELECT max(abalance) FROM pgbench_accounts WHERE bid < 7070 GROUP BY filler;';
  const page = pageOf(
    'unplanned',
    `  pgbench: {scale: 1}\n  transactions: {read: "${sql}"}\n${CLIENTS}`,
  );
  expect(page).not.toContain('id="player"');
  expect(page).toMatch(/needs a query plan.*pgherd run unplanned/s);
});

test.each([["it's \\ a\n\u2028</script>"], [{ text: 'it\'s \\\' "a"\n\u2028', list: [1, null] }]])(
  'a data file gives back its value: %j',
  (value) => {
    const scope = {};
    runInNewContext(dataFile('a/b', value).content as string, scope);
    expect(JSON.stringify(scope[DATA_STORE]['a/b'])).toBe(JSON.stringify(value));
  },
);
