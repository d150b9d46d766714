/** Draws applications, and their counters twice, and compares the scripts of the two imports. */
import { beforeAll, expect, test } from 'vitest';
import { groupStatements } from '../../src/import/statements/grouping.ts';
import { withFewerCommits } from '../../src/import/statements/guess/fewer-commits.ts';
import { withSmallBlocks } from '../../src/import/statements/guess/small-blocks.ts';
import { INTERVALS } from '../../src/import/statements/intervals.ts';
import { transactionsOf } from '../../src/import/statements/scripts.ts';
import { linksAmong } from '../../src/import/statements/statement-keys.ts';
import { prepareStatement } from '../../src/import/statements/text.ts';
import { outlineOf } from '../../src/import/table-outline.ts';
import { loadParser } from '../../src/sql/parse/parser.ts';

beforeAll(loadParser);

/** A linear congruential generator with a scrambled seed. */
function generator(seed) {
  let state = Math.imul(seed ^ (seed << 13), 0x9e3779b1);
  const next = () => {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    return (state >>> 0) / 2 ** 32;
  };
  const normal = () => Array.from({ length: 12 }, next).reduce((a, b) => a + b) - 6;
  return { next, normal, pick: (items) => items[Math.floor(next() * items.length)] };
}

/** A part is statements that run `mean` times in a transaction, with that `variance`. */
const part = (mean, variance, ...texts) => ({ mean, variance, texts });
const once = (...texts) => part(1, 0, ...texts);
const read = (table) => `SELECT v FROM ${table} WHERE id = $1`;
const update = (table) => `UPDATE ${table} SET v = $1 WHERE id = $2`;
const add = (table) => `INSERT INTO ${table} (v) VALUES ($1) RETURNING id`;
const child = (n) => `INSERT INTO c${n} (a, b) VALUES ($1, $2)`;
const next = (n) => `SELECT id FROM a${n} ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED`;

/** Each kind of transaction has its own tables `a`, `b` and their child `c`. */
const KINDS = [
  (n) => [false, once(read(`a${n}`))],
  (n) => [false, once(`SELECT id, v FROM a${Math.max(0, n - 1)} WHERE id = $1 LIMIT ${n + 1}`)],
  (n) => [false, once(update(`a${n}`))],
  (n) => [true, once(update(`a${n}`))],
  (n) => [true, once(read(`a${n}`), update(`a${n}`))],
  (n) => [true, once(read(`a${n}`), update(`b${n}`), child(n))],
  (n) => [true, once(add(`a${n}`), update(`a${n}`)), part(3, 2, child(n), update(`b${n}`))],
  (n) => [true, once(add(`a${n}`)), part(2.5, 1.25, child(n))],
  (n) => [true, once(read(`a${n}`), update(`a${n}`)), part(2, 0, child(n))],
  (n) => [true, once(read(`a${n}`), update(`a${n}`)), part(0.3, 0.21, child(n))],
  (n) => [true, once(next(n)), part(0.8, 0.16, update(`a${n}`))],
  (n) => [
    false,
    once(`UPDATE a${n} SET v = $1 WHERE id = (${next(n)}) RETURNING id`, update(`a${n}`)),
  ],
];

const tablesOf = (n) => [
  `CREATE TABLE a${n} (id int PRIMARY KEY, v int);`,
  `CREATE TABLE b${n} (id uuid PRIMARY KEY, v int);`,
  `CREATE TABLE c${n} (a int REFERENCES a${n}, b uuid REFERENCES b${n});`,
];

function application(random) {
  return Array.from({ length: random.pick([3, 5, 8]) }, (_, n) => {
    const [isExplicit, ...parts] = random.pick(KINDS)(n);
    const failures = isExplicit ? random.pick([0, 0, 0, 0.001]) : 0;
    return { isExplicit, parts, failures, weight: random.pick([1, 1, 1, 2, 2, 3, 5, 10]) };
  });
}

/** The counters of one period, in which up to three transactions of each kind are in progress. */
function counters(app, random) {
  const period = random.pick([1000, 5000, 30_000, 400_000]);
  const calls = [];
  let [begins, commits, writing] = [0, 0, 0];
  for (const { isExplicit, parts, failures, weight } of app) {
    const count = Math.round(weight * period + random.normal() * Math.sqrt(weight * period));
    let reached = count;
    const stops = [0, 1, 2].map(() => random.pick([0, 1, 2, 3, 9, 9]));
    let position = 0;
    for (const { mean, variance, texts } of parts) {
      const noise = random.normal() * Math.sqrt(variance * count);
      for (const sql of texts) {
        reached -= stops.filter((stop) => stop === position).length;
        if (position++ === 1) reached -= Math.round(failures * count);
        calls.push([sql, Math.round(mean * reached + noise)]);
        if (!isExplicit) commits += calls.at(-1)[1];
        if (!isExplicit && sql.startsWith('UPDATE')) writing += calls.at(-1)[1];
      }
    }
    if (isExplicit) writing += count;
    if (isExplicit) [begins, commits] = [begins + count, commits + count];
  }
  // Statements arrive by execution time, which is noisy too.
  const shuffled = calls.map((each) => [random.next(), each]).sort(([a], [b]) => a - b);
  const transactions = Math.round(commits * (0.995 + 0.015 * random.next()));
  return { calls: shuffled.map(([, each]) => each), begins: begins || null, transactions, writing };
}

/** Adds the count of a short probe of transaction IDs. */
function withIds(app, random) {
  const { writing, ...others } = counters(app, random);
  const error = 0.025;
  const ids = { transactions: writing * (1 + error * random.normal()), error };
  return { ...others, ids: writing > 0 ? ids : undefined };
}

/** The same as the sum of a sample's intervals, during which the load swells and ebbs. */
function sample(app, random) {
  const period = random.pick([1000, 5000, 30_000, 400_000]) / INTERVALS;
  const phase = 6 * random.next();
  const load = Array.from({ length: INTERVALS }, (_, at) => 1 + 0.3 * Math.sin(phase + at / 7));
  const draw = (mean, variance) =>
    Math.max(0, Math.round(mean + random.normal() * Math.sqrt(variance)));
  const sum = (values) => values.reduce((a, b) => a + b, 0);
  const calls = [];
  const beginIntervals = load.map(() => 0);
  let commits = 0;
  for (const { isExplicit, parts, failures, weight } of app) {
    const counts = load.map((level) => draw(level * weight * period, level * weight * period));
    const failed = counts.map((count) => Math.floor(failures * count + random.next()));
    const stops = counts.map(() => [0, 1, 2].map(() => random.pick([0, 1, 2, 3, 9, 9])));
    let position = 0;
    for (const { mean, variance, texts } of parts) {
      const runs = counts.map((count) => draw(mean * count, variance * count));
      for (const sql of texts) {
        const pending = stops.map((each) => each.filter((stop) => stop <= position).length);
        const intervals = runs.map((run, at) => {
          const lost = pending[at] - (pending[at - 1] ?? 0) + (position > 0 ? failed[at] : 0);
          return run - Math.round(mean * lost);
        });
        position++;
        calls.push([sql, sum(intervals), intervals]);
        if (!isExplicit) commits += sum(intervals);
      }
    }
    if (isExplicit) for (const [at, count] of counts.entries()) beginIntervals[at] += count;
  }
  const shuffled = calls.map((each) => [random.next(), each]).sort(([a], [b]) => a - b);
  const begins = sum(beginIntervals);
  const transactions = Math.round((commits + begins) * (0.995 + 0.015 * random.next()));
  const ordered = shuffled.map(([, each]) => each);
  return { calls: ordered, begins: begins || null, beginIntervals, transactions };
}

const signature = (groups) =>
  groups
    .map(([isExplicit, texts]) => `${isExplicit} ${texts.sort()}`)
    .sort()
    .join('\n');

// An application counts only if every script is the same, or right. The last column is the share
// that must be right: without the calls of BEGIN, a block around one statement cannot be seen.
test.each([
  ['a sample', sample, true, true, 0.95, 0.95],
  ['a sample without BEGIN', sample, false, true, 0.95, 0.5],
  ['BEGIN and commit counts', counters, true, true, 0.9, 0.9],
  ['BEGIN, commit and ID counts', withIds, true, true, 0.9, 0.9],
  ['commit and ID counts', withIds, false, true, 0.9, 0.5],
  ['BEGIN counts', counters, true, false, 0.9, 0.9],
  ['commit counts', counters, false, true, 0.9, 0.5],
  ['neither', counters, false, false, 0.9, 0.5],
])('two imports agree, given %s', (_, draw, hasBegins, hasCommits, agreement, truth) => {
  const ddl = [0, 1, 2, 3, 4, 5, 6, 7].flatMap(tablesOf);
  const schema = outlineOf(ddl.map((sql) => ({ source: '', sql })));
  const prepared = new Map();
  const imported = ({ calls, begins, beginIntervals, transactions, ids }) => {
    const statements = calls.map(([sql, count, intervals]) => {
      if (!prepared.has(sql)) prepared.set(sql, prepareStatement(sql, 1, schema));
      return { ...prepared.get(sql), calls: count, intervals, buffers: null, walBytes: null };
    });
    const evidence = {
      begins: hasBegins ? begins : null,
      beginIntervals: hasBegins && begins ? beginIntervals : undefined,
      writing: ids,
      transactions: hasCommits ? transactions : null,
    };
    const grouped = groupStatements(statements, evidence, linksAmong(statements, schema));
    const groups = withSmallBlocks(withFewerCommits(grouped, evidence, schema), evidence, schema);
    const scripts = transactionsOf(groups, schema, { tables: new Map() }).map((each) => [
      each.name,
      each.lines.map(({ text }) => text.replace(/(<= \d+|(?<=^\\repeat )[\d.]+)$/, '')),
    ]);
    const texts = groups.map((g) => [g.isExplicit, g.members.map((m) => m.statement.sql)]);
    return { scripts: JSON.stringify(scripts), grouping: signature(texts) };
  };
  const runs = 150;
  let [agreed, correct] = [0, 0];
  for (let seed = 5001; seed <= 5000 + runs; seed++) {
    const app = application(generator(seed));
    const [a, b] = [1000, 2000].map((offset) => imported(draw(app, generator(seed + offset))));
    const real = signature(app.map((t) => [t.isExplicit, t.parts.flatMap(({ texts }) => texts)]));
    agreed += Number(a.scripts === b.scripts);
    correct += (Number(a.grouping === real) + Number(b.grouping === real)) / 2;
  }
  expect(agreed / runs).toBeGreaterThanOrEqual(agreement);
  expect(correct / runs).toBeGreaterThanOrEqual(truth);
});
