/** Validates the course's queries and messages against a real PostgreSQL. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { COURSE } from '../helpers/course.ts';
import { bundled, packed, play, questionOf } from './play.ts';

let server: RealPostgres;
/** The messages that are compiled into the server. */
let formats: Set<string>;

/** Replaces numbers and printf's conversions alike. */
const withoutValues = (text: string) => text.replace(/%[\d.l]*[dufX]|\b\d[\dA-F]*(\.\d+)?/g, '#');

beforeAll(async () => {
  server = await RealPostgres.start();
  const binary = readFileSync(join(server.binaries, 'postgres'), 'latin1');
  formats = new Set(binary.match(/[ -~]{16,}/g)!.map(withoutValues));
});

afterAll(() => server?.stop());

test.each(COURSE)('the query of %s runs', (name) => {
  const output = server.sql('postgres', questionOf(name).query!, ['-v', 'ON_ERROR_STOP=1']);
  expect(output).toMatch(/\(\d+ rows?\)/);
});

test.each(['durability-levels', 'read-your-writes', 'retry-twice', 'failover-loss'])(
  "the message of %s is one of the server's",
  (name) => {
    const { text, match } = questionOf(name).message!;
    const shown = text ?? play(packed(bundled(name)), { message: match }).frames.at(-1)!.message!;
    const lines = shown
      .trim()
      .split('\n')
      .map((line) => line.replace(/^[A-Z]+: {2}/, ''));
    expect(lines.filter((line) => !formats.has(withoutValues(line)))).toEqual([]);
  },
);

test('the course defines each term once', () => {
  const terms = COURSE.flatMap((name) => Object.keys(questionOf(name).terms!)).map((term) =>
    term.toLowerCase(),
  );
  expect(terms).toEqual([...new Set(terms)]);
});
