import { describe, expect, it } from 'vitest';
import { type Ballot, type Elector, elect, type Sibling } from '../../../src/ha/repmgr/election.ts';

const SELF: Elector = { id: 2, priority: 100, location: 'default', lsn: 100 };
const settings = { failover: 'automatic', primary_visibility_consensus: false } as const;

function sibling(name: string, id: number, other: Partial<Sibling> = {}): Sibling {
  const sees = { isWatched: true, seesPrimary: false, canBeFollowed: false };
  return { ...SELF, id, name, role: 'standby', ...sees, ...other };
}

/** Of the node with id 2, which sees one witness, unless it says otherwise. */
function result(other: Partial<Ballot> = {}) {
  const visible = other.visible ?? [sibling('witness', 9, { role: 'witness' })];
  const registered = other.registered ?? visible.length;
  return elect({ self: SELF, location: 'default', settings, ...other, visible, registered });
}

describe('the election after a primary failure', () => {
  it.each([
    ['wins with a witness in sight', {}, 'won'],
    ['wins without anybody else', { registered: 0, visible: [] }, 'won'],
    ['does nothing by default', { settings: { ...settings, failover: 'manual' } }, 'lost'],
    ['never wins with priority 0', { self: { ...SELF, priority: 0 } }, 'lost'],
    ['needs a majority of those that followed the primary', { registered: 3 }, 'cancelled'],
    ['of which half is none', { registered: 1, visible: [] }, 'cancelled'],
    ['but two thirds are one', { registered: 2 }, 'won'],
  ] as const)('%s', (_, ballot, kind) => {
    expect(result(ballot).kind).toBe(kind);
  });

  it('does nothing when no node in the primary’s location responds', () => {
    const location = 'north';
    expect(result({ location }).kind).toBe('cancelled');
    expect(
      result({ location, visible: [sibling('w', 9, { role: 'witness', location })] }).kind,
    ).toBe('won');
    expect(result({ location, registered: 0, visible: [] }).kind).toBe('lost');
  });

  it('proceeds while a node sees the primary, unless consensus is required', () => {
    const visible = [sibling('w', 9, { role: 'witness', seesPrimary: true })];
    expect(result({ visible }).kind).toBe('won');
    const careful = { ...settings, primary_visibility_consensus: true };
    expect(result({ visible, settings: careful })).toEqual({
      kind: 'cancelled',
      why: 'w still sees the primary',
    });
  });

  it('follows an existing primary if it can', () => {
    const primary = (canBeFollowed: boolean, isWatched = true) => [
      sibling('pg3', 3, { role: 'primary', canBeFollowed, isWatched }),
    ];
    expect(result({ visible: primary(true) })).toMatchObject({ kind: 'follow', primary: 'pg3' });
    expect(result({ visible: primary(false) }).kind).toBe('won');
    expect(result({ visible: primary(true, false) }).kind).toBe('won');
  });

  it.each([
    ['further', 3, { lsn: 101 }, 'lost'],
    ['less far', 1, { lsn: 99, priority: 200 }, 'won'],
    ['as far, with a higher priority', 3, { priority: 101 }, 'lost'],
    ['as far, and younger', 3, {}, 'won'],
    ['as far, and older', 1, {}, 'lost'],
    ['further, with priority 0', 3, { lsn: 101, priority: 0 }, 'won'],
    ['further, without its repmgrd', 3, { lsn: 101, isWatched: false }, 'won'],
    ['further, and a witness', 3, { lsn: 101, role: 'witness' }, 'won'],
  ] as const)('against a standby that is %s', (_, id, other, kind) => {
    expect(result({ visible: [sibling('other', id, other)] }).kind).toBe(kind);
  });
});

describe('three standbys and a witness, in every state that they can be in', () => {
  const LSNS = [100, 101];
  const PRIORITIES = [0, 100, 101];
  const kinds = LSNS.flatMap((lsn) => PRIORITIES.map((priority) => ({ lsn, priority })));
  const clusters = kinds.flatMap((a) => kinds.flatMap((b) => kinds.map((c) => [a, b, c])));

  /** Who wins when nodes see only those on their own side of the network. */
  function winners(standbys: readonly { lsn: number; priority: number }[], sides: number) {
    const nodes = standbys.map((each, id) => sibling(`pg${id}`, id, each));
    const all = [...nodes, sibling('witness', 3, { role: 'witness' })];
    const isNear = (a: Sibling, b: Sibling) => ((sides >> a.id) & 1) === ((sides >> b.id) & 1);
    return nodes.filter((self) => {
      const visible = all.filter((node) => node !== self && isNear(self, node));
      return elect({ self, location: 'default', registered: 3, visible, settings }).kind === 'won';
    });
  }

  it('one of them wins if they all see each other, and it is the best by a plain sort', () => {
    for (const standbys of clusters) {
      const best = standbys
        .map((each, id) => ({ ...each, id }))
        .filter(({ priority }) => priority > 0)
        .sort((a, b) => b.lsn - a.lsn || b.priority - a.priority || a.id - b.id);
      expect(winners(standbys, 0).map(({ id }) => id)).toEqual(
        best.slice(0, 1).map(({ id }) => id),
      );
    }
  });

  it('no partition produces two winners', () => {
    for (const standbys of clusters)
      for (
        let sides = 1;
        sides < 8;
        sides++ // the rest is the same from the other side
      )
        expect(winners(standbys, sides).length).toBeLessThan(2);
  });
});
