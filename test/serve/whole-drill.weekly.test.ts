/** The tests of one drill neither hide nor inherit each other's harm. */
import { describe, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { drillShop } from './drilled.ts';

/** Each of these rows fails when it is tried alone. */
const FAILING_ALONE = [
  ['spoils', 'late-answer:2'],
  ['swallows', 'lost-commit:1'],
  ['resumes', 'lost-write:1'],
  ['repeats', 'lost-commit:3'],
  ['leaks', 'lost-commit:1'],
  ['fatal', 'lost-commit:1'],
  ['dies', 'lost-commit:2'],
  ['deaf', 'idle-closed'],
];

const outcomesOf = ({ failures }) =>
  Object.fromEntries(failures.map(({ id, outcome }) => [id, outcome]));

describe.concurrent('a drill', { timeout: 900_000 }, () => {
  test.for(sampleOf(FAILING_ALONE, 4))(
    'never passes the row that fails alone for %s',
    async ([mistake, id], context) => {
      const alone = await drillShop(context, 'single', [id], [mistake]);
      const whole = await drillShop(context, 'single', ['sweep'], [mistake]);
      context.expect([outcomesOf(alone)[id], whole.status]).toEqual(['failed', 1]);
      // If other rows do the same harm first, this one is not waited for.
      const doesHarmFirst = ['spoils', 'repeats', 'deaf'].includes(mistake);
      const allowed = doesHarmFirst ? ['failed'] : ['failed', 'undecided'];
      context.expect(allowed).toContain(outcomesOf(whole)[id]);
    },
  );

  test('leaves a row undecided whose worker never starts', async (context) => {
    const { status, failures } = await drillShop(context, 'single', ['restart'], ['leased']);
    context.expect([status, failures[0].result.requests.isUnfinished]).toEqual([3, true]);
  });

  test('starts each test from the healthy data, and blames no harmless row', async (context) => {
    const drill = await drillShop(context, 'single', ['lost-commit'], ['locks']);
    context
      .expect(outcomesOf(drill))
      .toEqual({ 'lost-commit:1': 'passed', 'lost-commit:2': 'failed' });
  });

  test('waits in full for one harm only once', async (context) => {
    const ids = ['lost-commit:2', 'crash'];
    const drill = await drillShop(context, 'single', ids, ['dies'], ['--wait', '40s']);
    context
      .expect(drill.failures)
      .toMatchObject([{ outcome: 'failed' }, { outcome: 'undecided', repeats: 'lost-commit:2' }]);
  });
});
