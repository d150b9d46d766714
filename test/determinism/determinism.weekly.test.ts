import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import type { Fingerprint } from './digests.ts';
import { divergence, fingerprints, type Node, OTHER_NODE } from './nodes.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const LIGHT = fileURLToPath(new URL('./failover-light.yaml', import.meta.url));
const BUNDLED = readdirSync(`${ROOT}scenarios`, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.yaml'))
  .sort()
  .map((name) => `${ROOT}scenarios/${name}`);
const SAMPLE = sampleOf(BUNDLED, 12);

const SECONDS = 1;
/** All scenarios take a while on a busy machine. */
const PATIENCE = 240_000;
const known = new Map<string, Fingerprint[]>();

/** Returns this Node version's fingerprints of the files, computed once. */
function here(seconds: number, files: readonly string[]): Fingerprint[] {
  const key = files.join();
  return known.getOrInsertComputed(key, () => fingerprints('this', seconds, files));
}

/** Checks that another process agrees on every run, and reports the first differing event. */
function agree(b: Node, seconds: number, files: readonly string[]): void {
  const left = here(seconds, files);
  const right = fingerprints(b, seconds, files);
  expect(left.length).toBeGreaterThan(0);
  expect(left.every(({ marks }) => marks.length > 0)).toBe(true);
  const differences = left.flatMap(
    (each, i) => divergence('this', b, seconds, each, right[i]!) ?? [],
  );
  expect(differences).toEqual([]);
}

describe('a digest depends on scenario and seed alone', () => {
  it('a whole failover is the same in another process', () => {
    agree('this', 45, [LIGHT]);
  });

  it('every bundled session has a digest of its own', () => {
    const sessions = BUNDLED.filter((file) => file.includes('/sessions/'));
    expect(new Set(here(SECONDS, sessions).map(({ digest }) => digest)).size).toBe(sessions.length);
  });

  it.runIf(OTHER_NODE)(
    'the first second of bundled scenarios is the same on another Node',
    () => agree('other', SECONDS, SAMPLE),
    PATIENCE,
  );

  it.runIf(OTHER_NODE)('a whole failover is the same on another Node', () => {
    agree('other', 45, [LIGHT]);
  });
});
