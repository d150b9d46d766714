/** Runs `pgherd` in this process, in a temporary directory. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { runProgram } from '../../src/cli/program.ts';
import {
  type CheckResult,
  type Imported,
  type ImportRequest,
  importScenario,
} from '../../src/import/import.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import type { PlanningServer } from '../../src/sql/planner/pglite.ts';
import { usualSources } from '../../src/sql/planner/plans.ts';
import type { Model } from '../../src/workers/model.ts';
import { modelWith } from '../../src/workers/simulator-model.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { executorInProcess } from '../helpers/in-process.ts';

export function fixture(name: string): string {
  return readFileSync(new URL(`fixtures/${name}`, import.meta.url), 'utf8');
}

/**
 * Imports texts by file name with a check that accepts everything, so nothing is planned. Files
 * that only describe a cluster must give the same scenario and notes in other orders too.
 */
export async function importTexts(
  texts: Readonly<Record<string, string>>,
  more: Partial<ImportRequest> = {},
): Promise<Imported> {
  const files = more.files ?? Object.entries(texts).map(([name, text]) => ({ name, text }));
  const imported = await importFiles(files, more);
  if (imported.schema !== null || imported.isMeasured || more.check || more.urls) return imported;
  const contentOf = ({ scenario, notes }: Imported) => ({
    scenario,
    notes: notes.map((note) => JSON.stringify(note)).sort(),
  });
  for (const order of otherOrders(files)) {
    const names = order.map(({ name }) => name).join(' ');
    expect(contentOf(await importFiles(order, more)), names).toEqual(contentOf(imported));
  }
  return imported;
}

/** Returns the reverse order, which swaps every pair, and one that begins in the middle. */
function otherOrders<Item>(items: readonly Item[]): Item[][] {
  const middle = items.length >> 1;
  const rotated = [...items.slice(middle), ...items.slice(0, middle)];
  return [items.toReversed(), rotated].slice(0, Math.max(0, items.length - 1));
}

function importFiles(
  files: ImportRequest['files'],
  more: Partial<ImportRequest>,
): Promise<Imported> {
  return importScenario({
    urls: [],
    name: 'test',
    schemaFile: 'test.schema.sql',
    top: 50,
    periodSeconds: null,
    sampleSeconds: null,
    interrupted: new AbortController().signal,
    check: async (): Promise<CheckResult> => ({ problems: [], warnings: [] }),
    ...more,
    files,
  });
}

function keptOpen(server: PlanningServer): PlanningServer {
  return { ...server, close: async () => {} };
}

/** Create it at the top level of a test file; the directory is removed after the file's tests. */
export class Workspace {
  readonly folder = temporaryFolder();
  private readonly model: Model;

  /** With the shared `planner` of `planningServer`, no PGlite starts for each new plan. */
  constructor(planner?: () => PlanningServer) {
    const plans = this.path('plans');
    const start = planner ? async () => keptOpen(planner()) : usualSources().start;
    this.model = modelWith({ folders: [plans], keep: plans, start });
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  write(name: string, content: string | Uint8Array): string {
    writeFileSync(this.path(name), content);
    return this.path(name);
  }

  /** Writes texts by their paths into a new folder, and returns its path. */
  writeFolder(files: Readonly<Record<string, string>>, prefix = 'f'): string {
    const name = `${prefix}${readdirSync(this.folder).length}`;
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(this.path(`${name}/${path}`)), { recursive: true });
      this.write(`${name}/${path}`, text);
    }
    return this.path(name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  /** Runs a command, with its simulations in this thread. */
  pgherd(...words: string[]) {
    return this.pgherdWatched(words, () => {});
  }

  /** Like `pgherd`, and calls `onStderr` with each text that the command writes there. */
  async pgherdWatched(
    words: string[],
    onStderr: (text: string) => void,
    interrupted = new AbortController().signal,
  ) {
    const written = { stdout: '', stderr: '' };
    const status = await runProgram(words, {
      stdout: { write: (text) => (written.stdout += text) },
      stderr: {
        write(text) {
          written.stderr += text;
          onStderr(text);
        },
      },
      env: { NO_COLOR: '1', TERM: undefined },
      version: '0',
      model: this.model,
      execute: executorInProcess(this.model),
      interrupted,
      scenarios: this.folder,
    });
    return { status, ...written };
  }

  /** Runs a scenario's base and returns its metrics. */
  async metrics(name: string, set: readonly string[] = []) {
    const loaded = await this.model.load({ file: this.path(name), text: this.read(name) }, set);
    if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
    const [base] = loaded.scenario.runs;
    const result = await base!.simulate(base!.seed, () => {});
    if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
    return result.metrics;
  }
}
