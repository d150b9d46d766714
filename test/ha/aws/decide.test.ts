import { describe, expect, it } from 'vitest';
import {
  byTier,
  type Candidate,
  type Finding,
  mostRecent,
  reasonToFailOver,
} from '../../../src/ha/aws/decide.ts';

const LIMITS = { unreachable: 3, unresponsive: 6 };
const FINDINGS: Readonly<Record<string, Finding>> = {
  '.': 'well',
  x: 'unreachable',
  o: 'unresponsive',
};

/** One look a character. The reasons are those of the table of failover reasons in the manual. */
describe('when the control plane fails over', () => {
  it.each([
    ['', null],
    ['......', null],
    ['...xx', null],
    ['xx.xx', null],
    ['..xxx', 'unreachable'],
    ['...ooo', null],
    ['oooooo', 'unresponsive'],
    // first it starts again, then its machine is gone
    ['..oxxx', 'unreachable'],
    ['ooooxx', 'unresponsive'],
    ['xxx.', null],
  ])('after "%s": %s', (looks, reason) => {
    const findings = [...looks].map((look) => FINDINGS[look]!);
    const found = reasonToFailOver(findings, LIMITS);
    if (reason === null) expect(found).toBeNull();
    else expect(found).toContain(reason);
  });
});

describe('the failover target', () => {
  const candidate = (name: string, rest: Partial<Candidate> = {}): Candidate => {
    return { name, receivedLsn: 0, tier: 1, memoryBytes: 8, ...rest };
  };

  it('in a Multi-AZ cluster has the most WAL, since commits wait for one reader', () => {
    const readers = [candidate('a', { receivedLsn: 9 }), candidate('b', { receivedLsn: 10 })];
    expect(mostRecent(readers)).toBe('b');
    expect(mostRecent([])).toBeNull();
  });

  it('in Aurora has the lowest tier, then the largest size', () => {
    const readers = [candidate('a'), candidate('b', { tier: 0 }), candidate('c', { tier: 0 })];
    expect(byTier(readers)).toBe('b');
    expect(byTier([...readers, candidate('d', { tier: 0, memoryBytes: 16 })])).toBe('d');
    expect(byTier([candidate('a'), candidate('b', { tier: 15, memoryBytes: 64 })])).toBe('a');
  });
});
