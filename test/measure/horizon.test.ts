import { expect, test } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { play } from './stage.ts';

test('xmin_horizon: a server crash clears the holder', () => {
  const { get } = play({ duration: 100 }, (stage) => {
    const { array } = stage.server(1).procArray;
    array.holder = () => ({ kind: 'backend', since: 5 * SECOND });
    stage.at(10).commit(0, 100);
    stage.postgres.replayed.emit(1, 100);
    array.holder = () => null;
    stage.at(20).crash(1, 100);
    stage.at(100);
  });
  expect(get('servers.pg2.xmin_horizon.age.max')).toBeCloseTo(20 - 5, 9);
  expect(get('servers.pg2.xmin_horizon.held_by.backend')).toBeCloseTo(0.1, 9);
});
