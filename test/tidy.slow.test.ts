import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { describe, expect, test } from 'vitest';
import { SCRIPTS } from '../scripts/build/assets.ts';
import { loadSections } from '../scripts/build/site.ts';
import {
  functionsOf,
  importsOf,
  pathsUnder,
  ROOT,
  sourceFile,
  sourceFiles,
} from '../scripts/shared/source.ts';
import { folderOf } from './helpers/layers.ts';
import * as rules from './helpers/source-rules.ts';

const FILES = sourceFiles('src', 'test', 'bench', 'scripts', 'validation');
const SOURCES = FILES.filter(({ path }) => path.startsWith('src/'));
const BENCHES = FILES.filter(({ path }) => /^(bench|scripts|validation)\//.test(path));
const FUNCTIONS = FILES.flatMap((file) =>
  functionsOf(file).map((found) => ({ ...found, path: file.path })),
);

const linesOf = (text: string) => text.trimEnd().split('\n');

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] ?? 0;
}

/** More values than a call takes arguments. */
function longest(values: readonly number[]): number {
  return values.reduce((most, each) => Math.max(most, each), 0);
}

/** What may stand beside the folders; whatever else is there got there by accident. */
const AT_THE_TOP = [
  ...['.ci', '.gitignore', 'CHANGELOG.md', 'CONTRIBUTING.md', 'LICENSE', 'README.md', 'bench'],
  ...['scripts', 'validation'],
  ...['biome.json', 'docs', 'package-lock.json', 'package.json', 'reports', 'scenarios', 'src'],
  ...['test', 'tsconfig.build.json', 'tsconfig.json', 'vitest.config.ts', '.github', 'NOTICE'],
  '.gitattributes',
];

test('nothing else is kept at the top', () => {
  const kept = execFileSync('git', ['ls-files'], { cwd: ROOT, encoding: 'utf8' }).trimEnd();
  const names = kept.split('\n').map((path) => path.replace(/\/.*/, ''));
  expect(names.filter((name) => !AT_THE_TOP.includes(name))).toEqual([]);
});

describe('sizes', () => {
  test('medians, for those who read the log', () => {
    const row = (what: string, values: number[]) =>
      `${what}: ${values.length}, median ${median(values)}, longest ${longest(values)}`;
    const lines = FILES.flatMap(({ text }) => linesOf(text).map((line) => line.length));
    const rows = [
      row('lines', lines.filter(Boolean)),
      row(
        'functions',
        FUNCTIONS.map((found) => found.lines),
      ),
      ...['src', 'test', 'bench', 'scripts', 'validation'].map((folder) => {
        const files = FILES.filter(({ path }) => path.startsWith(`${folder}/`));
        return row(
          `files of ${folder}`,
          files.map(({ text }) => linesOf(text).length),
        );
      }),
    ];
    process.stdout.write(`${rows.join('\n')}\n`);
    expect(median(FUNCTIONS.map((found) => found.lines))).toBeLessThanOrEqual(20);
    expect(median(SOURCES.map(({ text }) => linesOf(text).length))).toBeLessThanOrEqual(200);
  });
});

describe('layers', () => {
  test('the kernel knows no word of the subject', () => {
    const faults = pathsUnder('src/kernel').flatMap((path) =>
      rules.subjectFaults(path, readFileSync(join(ROOT, path), 'utf8')),
    );
    expect(faults).toEqual([]);
  });
});

describe('repeatability', () => {
  test('nothing in a run depends on the machine', () => {
    expect(SOURCES.flatMap(rules.repeatabilityFaults)).toEqual([]);
  });
});

/** Built and tested ahead of the backends that will use them. */
const AHEAD: readonly string[] = [];

describe('finish', () => {
  test('no test is left out, no type is forced, no work is left for later', () => {
    expect(FILES.flatMap(rules.unfinishedFaults)).toEqual([]);
  });

  test('the README of each folder of the model ends with what is left out', () => {
    const inhabited = new Set(SOURCES.map(({ path }) => folderOf(path)));
    const faults = rules.DETERMINISTIC_FOLDERS.filter((folder) => inhabited.has(folder)).filter(
      (folder) => {
        const readme = join(ROOT, 'src', folder, 'README.md');
        if (!existsSync(readme)) return true;
        const headings = readFileSync(readme, 'utf8').match(/^#+ .*$/gm) ?? [];
        return !/^## Left out\s*$/.test(headings.at(-1) ?? '');
      },
    );
    expect(faults.map((folder) => `src/${folder}/README.md: last section "## Left out"`)).toEqual(
      [],
    );
  });

  test('the files that texts and comments name are there', () => {
    const paths = pathsUnder('src', 'test', 'bench', 'scripts', 'validation');
    const texts = paths.filter((path) => /\.(md|ts)$/.test(path)).concat('README.md');
    const missing = texts.flatMap((path) => {
      const named = readFileSync(join(ROOT, path), 'utf8').matchAll(/`([\w./-]+\.ts)(?::\w+)?`/g);
      return [...named].flatMap(([, name]) => {
        const from = name!.startsWith('.') ? normalize(join(path, '..', name!)) : name!;
        return paths.some((each) => `/${each}`.endsWith(`/${from}`)) ? [] : `${path}: ${name}`;
      });
    });
    expect(missing).toEqual([]);
  });

  test('no orphans: every file can be reached from the API, a program or the bench', async () => {
    const doors = ['src/index.ts', 'src/testing/index.ts', 'src/plans.ts', 'src/serve/index.ts'];
    const programs = [
      'src/cli/main.ts',
      ...['command', 'thread', 'program'].map((name) => `src/cli/launch/${name}.ts`),
      'src/workers/worker.ts',
      'src/sql/planner/pglite-worker.ts',
      'src/sql/planner/steps/database-worker.ts',
      ...Object.values(SCRIPTS),
      ...(await loadSections()).flatMap((each) =>
        Object.values({ ...each.scripts, ...each.workers }),
      ),
    ];
    const byPath = new Map(SOURCES.map((file) => [file.path, file]));
    const benches = BENCHES.map((file) => file.path);
    for (const file of BENCHES) byPath.set(file.path, file);
    const reached = new Set([...doors, ...programs, ...benches]);
    for (const path of reached) {
      const file = byPath.get(path);
      if (file) for (const target of importsOf(file)) reached.add(target);
    }
    const orphans = [...byPath.keys()].filter(
      (path) => !reached.has(path) && !path.endsWith('.d.ts'),
    );
    const isAhead = (path: string) => AHEAD.some((folder) => path.startsWith(folder));
    expect(orphans.filter((path) => !isAhead(path))).toEqual([]);
    const arrived = AHEAD.filter((folder) => !orphans.some((path) => path.startsWith(folder)));
    expect(arrived, 'is in use now, and no longer ahead').toEqual([]);
  });
});

describe('these rules find what they look for', () => {
  const faultsOf = (path: string, text: string) =>
    rules.repeatabilityFaults(sourceFile(path, text));

  test.each([
    ['const t = new Date();', 'Date'],
    ['x = Math.random()', 'Math.random'],
    ['x = a ** 2', '**'],
    ['x = Math.log2(a)', 'Math.log2'],
    ['x = Math.expm1(a)', 'Math.expm1'],
    ['x = Math.hypot(a, b)', 'Math.hypot'],
    ['setTimeout(f, 1)', 'setTimeout'],
    ['const f = async () => 1', 'async ('],
    ['return new Promise(f)', 'Promise'],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: source text
    ['x = `${a.localeCompare(b)}`', 'localeCompare'],
    ['for (const key in object) f(key)', 'for (const key in'],
    ['const id = crypto.randomUUID()', 'crypto'],
    ['const t = performance.now()', 'performance.now'],
  ])('%s', (text, found) => {
    const faults = faultsOf('src/workload/x.ts', text);
    expect(faults[0]).toContain(`src/workload/x.ts:1: ${found} - write `);
    expect(faultsOf('src/cli/x.ts', text)).toEqual([]);
  });

  test('but not in comments, strings and regular expressions', () => {
    const text = [
      '// new Date() or a ** b',
      '/* Math.random() */',
      'const a = \'async (\' + "Promise" + `Intl`;',
      'const b = /Date|`|Math.log/.test(a);',
      'const c = a! / 2; // Math.exp',
      "const mode: 'async' | 'sync' = settings.async; const Dated = 1;",
    ].join('\n');
    expect(faultsOf('src/workload/x.ts', text)).toEqual([]);
  });

  test('the length of functions, methods and arrows, whatever their heads look like', () => {
    const text = [
      'export function one(a: number): void {',
      '  if (a) {',
      '    f();',
      '  }',
      '}',
      'class C {',
      '  private *two(',
      '    a: number,',
      '  ): Process {',
      '    for (;;) {',
      '      yield;',
      '    }',
      '  }',
      '}',
      'const three = (a: string) => {',
      "  return '}';",
      '};',
    ].join('\n');
    const found = functionsOf(sourceFile('src/kernel/x.ts', text));
    expect(found.map(({ line, lines }) => [line, lines])).toEqual([
      [1, 5],
      [7, 7],
      [15, 3],
    ]);
  });

  test('words of the subject and unfinished work', () => {
    expect(rules.subjectFaults('x', 'the WAL of pg1')).toHaveLength(2);
    const left = ['// TO', 'DO later\n', 'test.on', 'ly(1); x as a', 'ny'].join('');
    expect(rules.unfinishedFaults(sourceFile('test/x.ts', left))).toHaveLength(3);
  });
});
