import { expect, test } from 'vitest';
import { unfinished } from '../../src/cli/import/check.ts';
import { obstacleTo } from '../../src/platform/output-files.ts';

test.each(['postgres://app:zq@db/shop', 'https://example.org/zq', 'host=db password=zq'])(
  'the output file %s is refused without being repeated',
  (path) => {
    expect(obstacleTo(path)).toMatch(/give a file name/);
    expect(obstacleTo(path)).not.toContain('zq');
  },
);

test('an output file may have = in its name', () => {
  expect(obstacleTo('clients=8.json')).toBeNull();
});

test('a trial in which nothing ends names the statements that should have', () => {
  const measured = new Map([
    ['quick', { executionTime: 0.001, rate: 50 }],
    ['rare', { executionTime: 0.001, rate: 0.1 }],
    ['long', { executionTime: 2, rate: 50 }],
  ]);
  expect(unfinished(measured, 1)).toEqual([expect.stringMatching(/^quick did not end/)]);
});
