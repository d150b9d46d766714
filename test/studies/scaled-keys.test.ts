import { expect, test } from 'vitest';
import { scaledKeys } from '../../src/studies/fast/scaled-keys.ts';

/** Returns the expression of `n` in a twin that is 100 times smaller. */
const drawOf = (expression, rest) =>
  scaledKeys(`\\set n ${expression}\n${rest}\n`, { rows: 80_000 }, 100).split('\n')[0].slice(7);

test.each([
  'SELECT * FROM t WHERE id = :n;',
  'UPDATE t SET total = total + 1 WHERE id BETWEEN :n AND :n + 5;',
  'UPDATE t SET owner = :n, total = 0 WHERE id = 1;',
  'INSERT INTO t (owner) VALUES (:n);',
  '\\set id 1 + :n\nDELETE FROM t WHERE id = :id;',
])('a key shrinks with the tables: %j', (rest) => {
  expect(drawOf('random(1, 50000)', rest)).toBe('random(1, 500)');
});

test.each([
  'UPDATE t SET total = total - :n WHERE id = 1;',
  'SELECT * FROM t ORDER BY id LIMIT :n;',
  "INSERT INTO t (body) VALUES (repeat('x', :n));",
  'INSERT INTO t (body) VALUES (repeat(md5(random()::text), :n));',
  '\\sleep :n us',
  '\\set fee :n / 10\nUPDATE t SET total = total - :fee;',
])('a value keeps its range: %j', (rest) => {
  expect(drawOf('random(300, 9000)', rest)).toBe('random(300, 9000)');
});

test('both bounds of a range of keys shrink, so it does not become empty', () => {
  const rest = 'SELECT * FROM t WHERE id = :n;';
  expect(drawOf('random(600, 9000)', rest)).toBe('random(6, 90)');
  expect(drawOf('random_zipfian(900, :rows, 1.1)', rest)).toBe('random_zipfian(9, 800, 1.1)');
});
