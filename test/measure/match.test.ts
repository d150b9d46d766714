import { expect, test } from 'vitest';
import { measuredValues } from '../../src/import/measured.ts';
import { matchOf } from '../../src/measure/match.ts';

test('time that the scenario lacks does not cancel an excess of the model', () => {
  const totals = {
    executionTime: { server: 1, model: 1.1 },
    buffers: { server: 100, model: 100 },
    ...{ planningTime: null, walBytes: null, cpuUtilization: { server: 0.3, model: 0.3 } },
  };
  expect(matchOf(totals, 0.9, 0, 1)).toMatchObject({ verdict: 'good', errorFactor: 1.1 });
  expect(matchOf(totals, 0.9, 0, 0.55)).toMatchObject({ verdict: 'poor', errorFactor: 2 });
});

test('the time of standbys does not dilute the share of other databases', () => {
  const taking = (time) => [{ calls: 10, time, planTime: null, buffers: null, walBytes: null }];
  const server = (name, own, others) => {
    const [regular, otherDatabases] = [taking(own), taking(others)];
    return { server: name, seconds: 10, named: new Map(), regular, otherDatabases };
  };
  const servers = [server(null, 3, 1), server('pg2', 20, 0)];
  expect(measuredValues(servers).other_databases).toBe('25%');
});
