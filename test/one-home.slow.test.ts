/** Source checks that keep small, shared jobs in one module each. */
import { expect, test } from 'vitest';
import { lineOf, sourceFiles } from '../scripts/shared/source.ts';
import { METRICS, metricNames } from '../src/measure/catalog.ts';

const SOURCES = sourceFiles('src');

/** Returns the places that match `pattern`, outside the paths that start with one of `allowed`. */
function places(pattern, ...allowed) {
  return SOURCES.filter(({ path }) => !allowed.some((each) => path.startsWith(`src/${each}`)))
    .map(({ path, uncommented: text }) => ({ path, text, found: [...text.matchAll(pattern)] }))
    .flatMap(({ path, text, found }) =>
      found.map((match) => `${path}:${lineOf(text, match.index)}: ${match[0]}`),
    );
}

/** Returns the literal arguments of the given methods of `Reading`. */
function namesPassedTo(methods) {
  const call = new RegExp(`\\.(?:${methods})\\(\\s*['\`]([^'\`]+)['\`]`, 'g');
  return SOURCES.filter(({ text }) => text.includes("/reading.ts'")).flatMap(({ uncommented }) =>
    [...uncommented.matchAll(call)].map(([, name]) => name),
  );
}

test('a metric that is not measured does not default to 0', () => {
  expect(places(/[mM]etrics(?:\?\.)?(?:\[.*?\]|\.get\(.*?\)) (?:\?\?|\|\|) 0\b/g)).toEqual([]);
  expect(
    places(
      /\.value\([^()]*\) (?:\?\?|\|\|) 0\b/g,
      'sql/',
      'measure/reading',
      'report/html/figures',
    ),
  ).toEqual([]);
});

test('metrics are found by a pattern, not by searching their names', () => {
  const search =
    /Object\.(?:keys|entries)\([\w.]*metrics\)\s*\.(?:filter|flatMap|some|find|map)\(/g;
  expect(places(search, 'measure/reading.ts')).toEqual([]);
});

test('only counts, rates and shares of time are read as amounts', () => {
  const amounts = namesPassedTo('amount');
  const withoutZero = /(?:^|\.)(?:mean|min|max|end|p\d+)$|ratio|fraction|outage\.|^cost\./;
  expect(amounts.length).toBeGreaterThan(20);
  expect(amounts.filter((name) => withoutZero.test(name))).toEqual([]);
});

test('every metric that is read is in the catalog', () => {
  const known = [...metricNames({}), ...METRICS.map(({ name }) => name)].map((name) =>
    name.replace('<sqlstate>', '00000').split('.'),
  );
  const isVariable = (part) => /[<{]/.test(part);
  // A name may be relative to a scope, so it is compared with the ends of the known names.
  const isKnown = (name) => {
    const parts = name
      .replace(/\$\{.*?\}/g, '<part>')
      .replace(/errors\.\w{5}$/, 'errors.00000')
      .split('.');
    const fits = (part, own) =>
      part === own || isVariable(part) || (own[0] === '<' && parts[0] === 'waits');
    const ends = known.filter((each) => each.length >= parts.length);
    return ends.some((each) => parts.every((part, i) => fits(part, each.at(i - parts.length))));
  };
  const names = namesPassedTo('value|amount|exceeds|all|ranked|subjects|total');
  expect(isKnown('transactions.<name>.count')).toBe(false);
  expect(names.filter((name) => !isKnown(name))).toEqual([]);
});

test('durations, sizes and percentages are formatted in kernel/format.ts', () => {
  const withUnit = /\.to(?:Fixed|Precision)\(\w*\)\)?\} (?:[mµu]?s|min|h|[kMGT]?B|%)(?!\w)/g;
  const percentage = /\$\{[^{}]*(?:\b100 \*|\* 100\b)[^{}]*\} ?%/g;
  // These write a protocol, a style sheet, a scenario or a command line.
  const syntax = [
    'scenario/units',
    'routing/haproxy-agent',
    'report/html/figures',
    'report/html/opening/labelled-notes',
    'player/page/transport',
    'player/page/diagram/query',
    'player/page/close-ups/election',
    'cli/options/precision',
  ];
  expect(places(withUnit, 'kernel/format.ts')).toEqual([]);
  expect(places(percentage, 'kernel/format.ts', ...syntax)).toEqual([]);
  expect(places(/toLocaleString|\(\\d\{3\}\)\+/g, 'kernel/format.ts', 'scenario/units.ts')).toEqual(
    [],
  );
  expect(places(/(?:function|const) (?:percent|(?:time|duration|size)Text)(?:\(| = \()/g)).toEqual(
    [],
  );
});

test('there is one FIFO queue, and one constant for each size', () => {
  expect(places(/\bclass (?:Queue|Fifo|Deque)\b/g, 'kernel/queue.ts')).toEqual([]);
  const size =
    /const (?:(?:\w+_)?(?:PAGE|BLOCK)_(?:BYTES|SIZE) = 8_?192|[KMG]I?B =)|[*/] 8_?192\b/g;
  expect(places(size, 'hardware/sizes.ts')).toEqual([]);
});

test('there is one threshold of saturation', () => {
  expect(places(/\bconst SATURATED\b/g, 'measure/utilization/resources.ts')).toEqual([]);
});

test('a search gets the current instance types from `candidateTypes`', () => {
  const homes = ['components/', 'studies/choose/instance-types', 'studies/designs/service'];
  expect(places(/\bcurrentInstances\(/g, ...homes)).toEqual([]);
});

test('one module decides which machines suit the data', () => {
  const homes = ['studies/choose/common/suitability', 'studies/designs/choice/cautions'];
  expect(places(/\bleastMemoryBytes\(|\bburstableCaution\b/g, 'components/', ...homes)).toEqual([]);
});

test('only `size` narrows the candidate types to the common series', () => {
  const lists = places(/\bhosting\.series\(/g, 'components/', 'studies/size/space');
  expect(lists).toEqual([]);
});

test('the studies estimate a bill only with `billOf`', () => {
  const charges = places(/\b(?:host|proxy|zonePair)Charges\(/g, 'studies/estimate/bill');
  expect(charges.filter((place) => place.startsWith('src/studies/'))).toEqual([]);
});
