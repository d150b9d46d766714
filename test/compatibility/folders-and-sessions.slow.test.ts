/** The sessions that commit cdcb9d29 saved still run, and its results keep their JSON fields. */
import { cpSync } from 'node:fs';
import { expect, test } from 'vitest';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { Workspace } from '../import/harness.ts';

const BRIEFLY = '--moments 1 --no-remedies';

/** Each stored result, with the exit status and the command that wrote it. */
const RESULTS: [string, number, string][] = [
  ['unread.json', 3, `drill unread.yaml --failure crash:pg1 ${BRIEFLY} --slo outage.write<1ms`],
  ['folder.json', 0, `drill cluster --failure host:node1 ${BRIEFLY}`],
  ['compared.json', 1, 'compare blocked.yaml patient.yaml --seeds 2'],
];

const work = new Workspace();
cpSync(new URL('v1/cdcb9d29/', import.meta.url), work.folder, { recursive: true });

async function readJson(line: string, expectedStatus: number) {
  const words = line
    .split(' ')
    .map((word) => (/^cluster$|\.yaml$/.test(word) ? work.path(word) : word));
  const { status, stdout, stderr } = await work.pgherd(...words, '--json', '-');
  expect(status, stderr).toBe(expectedStatus);
  return JSON.parse(stdout);
}

test('saved sessions keep their seed, cancellation, wait and failover', async () => {
  const [{ seed, transcript }] = (await readJson('run typed.yaml', 0)).runs;
  expect(seed).toBe(7);
  expect(transcript.find(({ session }) => session === 'b').error.sqlstate).toBe('57014');

  // The promoted standby never received the update.
  const [commit, select] = transcript.slice(-2);
  expect(commit.tag).toBe('COMMIT');
  expect(select.at - commit.at).toBeGreaterThan(10);
  expect(select).toMatchObject({ server: 'pg2', result: { rows: [['café & 100%', 'f']] } });
});

test.each(RESULTS)('the command that wrote %s keeps its fields', async (file, status, line) => {
  const released = jsonFields(JSON.parse(work.read(file)));
  expect(missingFields(released, await readJson(line, status))).toEqual([]);
});
