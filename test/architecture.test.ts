import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { importsOf, sourceFile, sourceFiles } from '../scripts/shared/source.ts';
import { SECTIONS } from '../src/components/catalog.ts';
import { SERVICES } from '../src/components/services/catalog.ts';
import { METRICS } from '../src/measure/catalog.ts';
import {
  folderCycles,
  folderOf,
  importCycles,
  LAYERS,
  nodeImports,
  upTo,
  upwardImports,
} from './helpers/layers.ts';

const SOURCES = sourceFiles('src');

/** Sections that are also ordinary words. They count only as a key of a scenario's values. */
const ORDINARY = ['cache', 'shards', 'prices', 'routing', 'fencing', 'backup'];

/** These sections hold the settings of a study, and no part of a topology. */
const OF_A_STUDY = ['drill', 'commitment'];

/** Imports, the name of a metric, and an example in a message. */
const NOT_SECTIONS = /from '[^']+'|\.value\('[^']+'|such as \w+/g;

/** Returns the components' sections that the code names. */
function sectionsNamedIn(files) {
  return files.flatMap(({ path, uncommented }) => {
    const code = uncommented.replace(NOT_SECTIONS, '');
    const isNamed = (name) =>
      new RegExp(
        ORDINARY.includes(name)
          ? `'${name}' in |values(\\[|, )'${name}'|['\`]${name}\\.`
          : `\\b${name}\\b`,
      ).test(code);
    return Object.keys(SECTIONS)
      .filter((name) => !OF_A_STUDY.includes(name) && isNamed(name))
      .map((name) => `${path}: ${name}`);
  });
}

/** The services' own folders, and the readers of their vendors' formats. */
const OF_SERVICES =
  /^src\/(?:components\/services\/(?:catalog\.ts|[\w-]+\/)|import\/topology\/(?:aws|gcp|azure)\/)/;

/** Returns the files that test for a service's name or section, or import from its folder. */
function branchesOnServices(files) {
  const names = SERVICES.flatMap(({ name, manager }) => [name, manager?.name ?? name]).join('|');
  const tests = [`([!=]==|case) '(${names})'`, `'(${names})' (in|[!=]==) `];
  const branches = new RegExp([...tests, `(file|scenario)\\.(${names})\\b`].join('|'));
  const isInternal = (target) => /^src\/components\/services\/[\w-]+\//.test(target);
  return files
    .filter(({ path }) => !OF_SERVICES.test(path))
    .filter((file) => branches.test(file.uncommented) || importsOf(file).some(isInternal))
    .map(({ path }) => path);
}

/** The folders of `studies/` that answer one command. The others are shared. */
const STUDIES = ['capacity', 'designs', 'drill', 'fast', 'fit', 'ladder', 'size'];

const studyOf = (path) => STUDIES.find((name) => path.startsWith(`src/studies/${name}/`));

/** Returns the imports by which a study, or shared code, reaches into a study. */
function importsOfStudies(files) {
  return files
    .filter(({ path }) => path.startsWith('src/studies/'))
    .flatMap((file) => importsOf(file).map((target) => [file.path, target]))
    .filter(([path, target]) => studyOf(target) && studyOf(target) !== studyOf(path))
    .map(([path, target]) => `${path}: ${target}`);
}

const RUNS_WORLDS = /^src\/studies\/(?:experiments\/instruments\/|local-simulator\.ts)/;

/** Returns the studies' imports of `buildWorld`, and of the functions that lead to a call of it. */
function usesOfWorlds(files) {
  const functions = files
    .filter(({ path }) => /^src\/(?:run|studies\/experiments\/instruments)\//.test(path))
    .flatMap((file) =>
      [...file.uncommented.matchAll(/^(?:export )?function\*? (\w+)([\s\S]*?)^\}$/gm)].map(
        ([, name, body]) => ({ file, name, body }),
      ),
    );
  const found = new Set(functions.filter(({ name }) => name === 'buildWorld'));
  const imports = (file, { name, file: { path } }) =>
    new RegExp(`\\b${name}\\b[^{}]*\\} (?:from|= await import)`).test(file.uncommented) &&
    importsOf(file).includes(path);
  for (const callee of found) {
    const call = new RegExp(`(?<![.\\w])${callee.name}\\(`);
    for (const each of functions.filter(({ body }) => call.test(body)))
      if (each.file === callee.file || imports(each.file, callee)) found.add(each);
  }
  return files
    .filter(({ path }) => path.startsWith('src/studies/') && !RUNS_WORLDS.test(path))
    .flatMap((file) =>
      [...found].filter((each) => imports(file, each)).map(({ name }) => `${file.path}: ${name}`),
    );
}

/** The words of metric names that a scenario's author may also choose as a name. */
const METRIC_WORDS = [
  ...new Set(METRICS.map(({ meaning }) => meaning.concern.replace('-', '_'))),
  ...['outage', 'commits', 'offered', 'unfinished', 'tps', 'p99', 'replay_lag'],
].join('|');

/** These resolve names, correct misspelt ones, or sort the names of series and of settings. */
const READS_NAMES = [
  'measure/catalog',
  'measure/resolve',
  'scenario/checks/metric-synonyms',
  'report/exports/open-metrics',
  'report/reference/settings',
].map((path) => `src/${path}.ts`);

/** Returns the regular expressions and searches of text that classify a metric by its name. */
function patternsOnMetrics(files) {
  const search = '\\.(?:startsWith|endsWith|includes|match|search)\\(';
  const word = `(?:\\b|(?<=\\\\b))(?:${METRIC_WORDS})\\b`;
  const forms = [
    `(?<=[\\s(\\[!])/[^\\s/]*${word}[^\\s/]*/`,
    `(?:(?:name|key|text)${search}|(?:With|RegExp)\\()['\`][^\\s'\`]*${word}[^\\s'\`]*['\`]`,
    `\\bmetric${search}|\\.(?:test|exec)\\((?:\\w+\\.)?metric(?:\\.name)?\\)`,
  ];
  const pattern = new RegExp(forms.join('|'), 'g');
  // A list of nouns with a plural ending is a pattern on prose.
  return files.flatMap(({ path, uncommented }) =>
    (uncommented.match(pattern) ?? [])
      .filter((found) => !found.endsWith(')s\\b/'))
      .map((found) => `${path}: ${found}`),
  );
}

test('a hunt takes the parts that it loses for good from the catalog of failures', () => {
  const having = (pattern) =>
    SOURCES.filter(
      ({ path, uncommented }) => path.startsWith('src/testing/') && pattern.test(uncommented),
    ).map(({ path }) => path.slice('src/testing/'.length));
  expect(having(/\bfailuresOf\(/)).toEqual(['permanent-losses.ts']);
  expect(having(/\.permanentLosses\b/)).toEqual(['permanent-losses.ts']);
  // The first times the user's agents. The others only regroup or aim declared losses.
  const writers = ['failovers.ts', 'schedules/declared.ts', 'schedules/fault-space.ts'];
  expect(having(/\b(?:power_off|zone_outage|crash): /).sort()).toEqual(writers);
});

test('no code guesses the meaning of a metric from its name; it asks resolveMetric', () => {
  // The model and the readers of other programs' files know no metrics.
  const without = [...upTo('sql/planner'), 'import'];
  const files = SOURCES.filter(
    ({ path }) => !without.includes(folderOf(path)) && !READS_NAMES.includes(path),
  );
  expect(patternsOnMetrics(files)).toEqual([]);
});

/** These evaluate a comparison for something other than a verdict. */
const EVALUATES = [
  'player/lessons/moments', // when to pause
  'player/lessons/reveal', // which answer is right
  'report/answer/unbounded-checks', // which passed check the answer warns of
  'report/harm', // whether a scenario expects a harm
  'run/diagnosis/requirements', // which metric to explain
  'run/index', // the library's export
  'run/precision/close-checks',
  'run/precision/targets',
  'run/simulate', // alerts
  'studies/estimate/checks', // where a search should look
].map((path) => `src/${path}.ts`);

test('only the judge decides a check', () => {
  const outside = SOURCES.filter(({ path }) => !path.startsWith('src/run/judge/'));
  const matching = (pattern) =>
    outside.filter(({ uncommented }) => pattern.test(uncommented)).map(({ path }) => path);
  expect(matching(/\bevaluate\b[^;]*from '[^']*\/expression\.ts'/).sort()).toEqual(EVALUATES);
  expect(matching(/judge\/(?:rules|reason|bound-check)\.ts'/)).toEqual([]);
  expect(matching(/holds: false,[^}]*undecided: true/)).toEqual([]);
  const readers = matching(/unfinished\/(?:reach|lasting)\.ts'/);
  expect(readers.filter((path) => folderOf(path) !== 'measure')).toEqual([]);
});

const SEARCHES_PROSE = new RegExp(
  '\\b(?:text|message|reason|title|label|summary|why|what|said)\\??' +
    "\\.(?:startsWith|endsWith|includes|replace)\\(['`/][^'`/\\n]*(?:[a-z]{2} | [a-z]{2})",
);
/** These read the messages of other programs, real or simulated. */
const READS_OTHERS =
  /schema\/issues|sql\/|import\/(?:dump|log)|serve\/real|proxysql|cli\/hints|broken-stream/;
/** These only adjust the grammar of a sentence, or know a requirement by its text. */
const READS_OWN = /report\/(?:designs\/answer|undecided)|investigation\/requirements/;

test("no code searches pgherd's own sentences for a phrase", () => {
  const paths = SOURCES.filter((file) => SEARCHES_PROSE.test(file.uncommented)).map((f) => f.path);
  expect(paths.filter((path) => !READS_OTHERS.test(path) && !READS_OWN.test(path))).toEqual([]);
  expect("path.text.startsWith('No client')").toMatch(SEARCHES_PROSE);
});

/** Returns the module's variables that can carry state from one call to the next. */
function moduleState({ path, uncommented }) {
  const declarations = uncommented.matchAll(/^(?:export )?(const|let|var) (\w+)[^=;]*=?\s*(.*)/gm);
  const isEmpty = /^(?:new Weak|new (?:Map|Set)(?:<.*>)?\(\))/;
  const change =
    '\\.(?:set|add|push|unshift|splice|delete|clear)\\(|\\+\\+| (?:\\?\\?|\\|\\||\\+)?= ';
  // A scanner sets the position of its regular expression before each search.
  const code = uncommented.replaceAll('.lastIndex = ', '');
  const isChanged = (name) =>
    new RegExp(`(?<!const |[.\\w])${name}(?:\\.\\w+|\\[[^\\]]*\\])*(?:${change})`).test(code);
  return [...declarations]
    .filter(
      ([, keyword, name, value]) => keyword !== 'const' || isEmpty.test(value) || isChanged(name),
    )
    .map(([, , name]) => `${path}: ${name}`);
}

test('no module of the importer keeps state; one part passes to another what it needs', () => {
  const files = SOURCES.filter(({ path }) => folderOf(path) === 'import');
  expect(files.flatMap(moduleState)).toEqual([]);
});

/** These prepare a text before it is parsed, read commands without a plan, or read EXPLAIN. */
const USES_TOKENS = [
  ...['lex', 'reader', 'statements', 'partitions/commands', 'partitions/jobs'],
  'writes/copy',
  'writes/refresh',
  'shards/unplanned-rules',
  'scans/conditions',
  'shards/positions', // where to report an error
  'expressions/message-sizes', // counts pgbench's variables
  'partitions/routing', // whether a plan's constant is in the text
  'routines/inner-statement', // makes the tokens
  'steps/delegation/source-text', // cuts out a query, and checks it against the parse tree
].map((path) => `src/sql/compile/${path}.ts`);

/** Whether a file searches tokens, beyond taking the first for a message or counting them. */
function searchesTokens({ uncommented }) {
  return /\blexStatement\(|\btokens(?:\.(?!length)|\[(?!0\]))|\bof (?:\w+\.)*tokens\b/.test(
    uncommented,
  );
}

/** Whether a file has a regular expression for a clause that `readClauses` provides. */
function matchesClauses({ uncommented }) {
  const patterns = uncommented.match(/(?<=[\s(!])\/[^\s/].*?\/[gisy]*(?=[.;,)])/g) ?? [];
  return patterns.some((each) => /skip.{1,4}locked|limit.*\\d|\\bset\\b|when.*matched/i.test(each));
}

test("a planned statement's clauses come from Postgres's parser, not from its text", () => {
  const compiler = SOURCES.filter(({ path }) => folderOf(path) === 'sql/compile');
  const searchers = compiler.filter(searchesTokens).map(({ path }) => path);
  expect(searchers.filter((path) => !USES_TOKENS.includes(path))).toEqual([]);
  const readers = SOURCES.filter(({ path }) =>
    /^src\/(?:sql(?!\/script)|import|benchmark|scenario)\//.test(path),
  );
  expect(readers.filter(matchesClauses).map(({ path }) => path)).toEqual([]);
  const planted = sourceFile('a.ts', 'tokens.some(isSet) || /skip\\s+locked/i.test(sql);');
  expect([searchesTokens(planted), matchesClauses(planted)]).toEqual([true, true]);
});

describe('import rules', () => {
  test('no study imports another, and shared code imports none', () => {
    expect(importsOfStudies(SOURCES)).toEqual([]);
  });

  test('the review imports nothing from the search that chooses by it', () => {
    const imported = SOURCES.filter(({ path }) => path.startsWith('src/studies/review/')).flatMap(
      importsOf,
    );
    expect(imported).toContain('src/studies/verdicts/judge.ts');
    expect(imported.filter((path) => path.startsWith('src/studies/choose/'))).toEqual([]);
  });

  test('the folders of designs/ import each other in one direction only', () => {
    const root = 'src/studies/designs/';
    expect(folderCycles(SOURCES.filter(({ path }) => path.startsWith(root)))).toEqual([]);
  });

  test('only the executor calls the simulator and the instruments', () => {
    const calls = /\.(?:derive|simulate|measure|takeReading)\(/;
    // A class may have a method of its own under one of these names.
    const callers = SOURCES.filter(
      ({ path, uncommented }) =>
        folderOf(path) === 'studies' &&
        calls.test(uncommented.replace(/\b(this|evaluator)\./g, '')),
    );
    expect(callers.map(({ path }) => path).sort()).toEqual([
      'src/studies/experiments/executor.ts',
      'src/studies/experiments/readings.ts',
      'src/studies/experiments/work-meter.ts',
      'src/studies/lockstep.ts',
    ]);
  });

  test('of the studies, only the instruments and the local simulator build or run a world', () => {
    expect(usesOfWorlds(SOURCES)).toEqual([]);
  });

  test('only the baseline and the shortcuts freeze peaks, and set how a run starts', () => {
    const prepares = /\b(?:peaksOf|freezePhase)\(|\['start'\] =|'start'\)|\bstart: \{/;
    // A fit runs the measured load as the server had it.
    const others = SOURCES.filter(({ path }) =>
      /^src\/studies\/(?!baseline|shortcuts|fit)/.test(path),
    );
    expect(
      others.filter(({ uncommented }) => prepares.test(uncommented)).map((f) => f.path),
    ).toEqual([]);
  });

  test('a folder imports only from those before it', () => {
    expect(upwardImports(SOURCES)).toEqual([]);
    const folders = new Set(SOURCES.map(({ path }) => folderOf(path)));
    expect(LAYERS.filter((folder) => !folders.has(folder))).toEqual([]);
  });

  test('the studies, and all that they use, run without Node', () => {
    expect(nodeImports(SOURCES)).toEqual([]);
  });

  test('the studies name no component', () => {
    // Generated profiles are data about the components.
    const written = SOURCES.filter(({ text }) => !text.startsWith('/** Generated '));
    expect(sectionsNamedIn(written.filter(({ path }) => folderOf(path) === 'studies'))).toEqual([]);
  });

  test('no shared code branches on a managed service', () => {
    expect(branchesOnServices(SOURCES)).toEqual([]);
  });

  test('no import cycle outside postgres/ has more than 30 files', () => {
    const cycles = importCycles(SOURCES).filter(([first]) => folderOf(first) !== 'postgres');
    expect(cycles.filter((cycle) => cycle.length > 30)).toEqual([]);
  });

  test('from sql/ on, no folder has more than 28 loose files', () => {
    const counts = new Map<string, number>();
    for (const { path } of SOURCES.filter(
      (file) => !upTo('workload').includes(folderOf(file.path)),
    ))
      counts.set(dirname(path), (counts.get(dirname(path)) ?? 0) + 1);
    expect([...counts].filter(([, count]) => count > 28)).toEqual([]);
  });
});

describe('the rules find what they look for', () => {
  test.each([
    ['const DOWN = /(^|\\.)(outage|availability)\\./;', 1],
    ['const LOST = /\\bcommits\\.lost\\b/;', 1],
    ["name.includes('lag') || own.startsWith('cost.')", 2],
    ['TAIL.test(metric) || metric.endsWith(suffix)', 2],
    ["resolveMetric(name)?.concern === 'lag' && names.includes('errors')", 0],
  ])('patterns on the names of metrics in %s', (code, count) => {
    expect(patternsOnMetrics([sourceFile('a.ts', code)])).toHaveLength(count);
  });

  test.each([
    ['export const FOUND = new WeakMap<Draft, string[]>();', 1],
    ['let last;\nconst SEEN: Set<string> = new Set();', 2],
    ['const ALL = { files: [] };\nconst add = (file) => ALL.files.push(file);', 1],
    ['const BY_NAME = {};\nfunction add(name) {\n  BY_NAME[name] ??= 1;\n}', 1],
    ["const KEYS = new Set(['a']);\nfunction f() {\n  let own = new Map();\n}", 0],
  ])('the state of a module in %j', (code, count) => {
    expect(moduleState(sourceFile('a.ts', code))).toHaveLength(count);
  });

  test('imports upwards, also of types, and an unknown folder', () => {
    const files = [
      sourceFile('src/scenario/a.ts', "import type { A } from '../components/catalog.ts';"),
      sourceFile('src/sql/script/a.ts', "export * from '../compile/a.ts';"),
      sourceFile('src/run/a.ts', "const api = await import('../index.ts');"),
      sourceFile('src/attic/a.ts', "import '../kernel/a.ts';"),
      sourceFile('src/report/a.ts', "import '../run/a.ts'; // import '../cli/x.ts'"),
    ];
    expect(upwardImports(files).map((message) => message.split(/[ :]/)[0])).toEqual(
      files.slice(0, 4).map(({ path }) => path),
    );
  });

  test('an import of a study by another or by shared code', () => {
    const files = ['drill', 'baseline', 'size'].map((folder) =>
      sourceFile(`src/studies/${folder}/a.ts`, "import type { A } from '../size/b.ts';"),
    );
    expect(importsOfStudies(files)).toHaveLength(2);
  });

  test('a study that runs a world, also through a function of an instrument', () => {
    const study = sourceFile(
      'src/studies/a.ts',
      `import { simulate, withReferences } from '../run/simulate.ts';
import { DEMAND, profileDemand } from './experiments/instruments/demand.ts';`,
    );
    expect(usesOfWorlds([...SOURCES, study]).sort()).toEqual(
      ['profileDemand', 'simulate'].map((name) => `src/studies/a.ts: ${name}`),
    );
  });

  test('imports of Node, direct or through a folder that needs it', () => {
    const files = [
      sourceFile('src/studies/a.ts', "import 'node:fs';"),
      sourceFile('src/studies/b.ts', "import pg from 'pg'; import 'zod';"),
      sourceFile('src/run/a.ts', "import '../sql/planner/cache.ts';"),
      sourceFile('src/sql/planner/a.ts', "import 'node:fs';"),
    ];
    expect(nodeImports(files)).toHaveLength(3);
  });

  test('the name of a component, but not in a comment', () => {
    const text = "if ('neon' in values) mapAt(values, 'routing', scenario.citus); // patroni";
    expect(sectionsNamedIn([sourceFile('a.ts', text)])).toEqual(
      ['routing', 'citus', 'neon'].map((name) => `a.ts: ${name}`),
    );
  });

  test('a branch on a service, but not in its own folder', () => {
    const files = [
      sourceFile('src/run/a.ts', "if (instance.provider === 'rds') return;"),
      sourceFile('src/run/b.ts', "import '../components/services/neon/billing.ts';"),
      sourceFile('src/components/services/rds/a.ts', 'return file.rds;'),
    ];
    expect(branchesOnServices(files)).toEqual(['src/run/a.ts', 'src/run/b.ts']);
  });

  test('folders that import each other, although their files form no cycle', () => {
    const files = [
      sourceFile('src/run/a.ts', "import './b/a.ts';"),
      sourceFile('src/run/b/a.ts', "import '../c/a.ts'; import './b.ts';"),
      sourceFile('src/run/c/a.ts', "import type { B } from '../b.ts';"),
    ];
    expect(folderCycles(files)).toEqual([['src/run', 'src/run/b', 'src/run/c']]);
    expect(folderCycles(files.slice(0, 2))).toEqual([]);
  });

  test('a cycle, without the files that only lead to it', () => {
    const file = (name, next) => sourceFile(`src/run/${name}.ts`, `import './${next}.ts';`);
    const files = [file('a', 'b'), file('b', 'c'), file('c', 'b')];
    expect(importCycles(files)).toEqual([['src/run/b.ts', 'src/run/c.ts']]);
  });
});

test('only tests import from test/', () => {
  const importing = sourceFiles('src', 'bench', 'scripts', 'validation').filter((file) =>
    importsOf(file).some((target) => target.startsWith('test/') && target.endsWith('.ts')),
  );
  expect(importing.map(({ path }) => path)).toEqual([]);
});
