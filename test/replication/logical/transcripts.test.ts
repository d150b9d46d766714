import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { play } from '../../helpers/logical.ts';
import { readTranscript } from '../../helpers/logical-transcript.ts';

/*
 * Each was played on a pair of PostgreSQL 15.18 (`test/transcripts/logical/record.ts`), on a
 * machine of two cores that had much else to do: each start of a worker took up to 0.4 s there.
 * Before the first line there are two of them at most (a subscription's and a table's), then one
 * before each. What waits for the WAL writer depends on its phase, which is up to 0.2 s.
 */
const FOLDER = new URL('../../transcripts/logical/', import.meta.url).pathname;
const LATE = 0.4;
const PHASE = 0.2;
const SECONDS = 20;

/** What does not depend on where it runs. */
function plain(text: string): string {
  return text.replace(/ at LSN .*| \(INSERT for .*|(?<=to the publisher): .*/, '');
}

describe('matches a pair of PostgreSQL servers', () => {
  for (const file of readdirSync(FOLDER).filter((name) => name.endsWith('.txt'))) {
    const transcript = readTranscript(readFileSync(FOLDER + file, 'utf8'));
    test(`${file}: ${transcript.about}`, () => {
      const log = play(transcript).run(SECONDS);
      expect(log.map(([, text]) => plain(text))).toEqual(
        transcript.log.map(([, text]) => plain(text)),
      );
      for (const [i, [at, text]] of transcript.log.entries()) {
        const behind = at - log[i]![0];
        expect(behind, `${text} at ${at}`).toBeGreaterThan(-PHASE);
        expect(behind, `${text} at ${at}`).toBeLessThan(LATE * (i + 2));
      }
    });
  }
});
