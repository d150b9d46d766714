/** The recorded events of programs with known mistakes get the right verdicts. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  jsonFields,
  missingFields,
  storedResult,
} from '../../../scripts/compatibility/json-fields.ts';
import { fileOf, RECORDINGS } from './recordings.ts';
import { resultOf } from './replay.ts';

function replay(name) {
  const lines = readFileSync(fileOf(name), 'utf8').trim().split('\n');
  const [end, ...events] = lines.map((line) => JSON.parse(line));
  return resultOf(events, end);
}

test.for(RECORDINGS)('the recording $name is $verdict', async ({ name, verdict, cause }) => {
  const result = await replay(name);

  expect(result.verdict).toBe(verdict);
  if (cause) expect(result.names).toContain(cause);
  if (verdict !== 'failed') expect(result.names).toEqual([]);
});

test.for([
  ['no-timeout', 'stranded.json'],
  ['unhandled-error', 'exited.json'],
])('the result of %s has the released fields of %s', async ([name, file]) => {
  const { application, causes } = storedResult('74c2bd89', file);
  const released = jsonFields({ application, causes });
  expect(missingFields(released, await replay(name))).toEqual([]);
});
