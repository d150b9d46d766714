/** The two stages of the build. Each does nothing if its inputs have not changed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { built } from '../shared/built.ts';
import { writeData, writeEmptyCluster, writeScripts } from './assets.ts';
import { writeBundle } from './bundle.ts';
import { writeDeclarations } from './declarations.ts';
import { CHECKOUT, entriesOf, lastChange, modifiedAt } from './freshness.ts';
import { compileModules } from './modules.ts';

/** Builds what running needs: the command, the library, and the scripts and data of the pages. */
export function buildProgram(): Promise<void> {
  return stage('program', async () => {
    await compileModules();
    await Promise.all([writeBundle(), writeScripts(), writeData()]);
  });
}

/** Builds the program, and adds the types, the JSON Schema and PGlite's data directory. */
export async function buildPackage(): Promise<void> {
  await buildProgram();
  await stage('package', async () => {
    await Promise.all([writeDeclarations(), writeSchema(), writeEmptyCluster()]);
  });
}

interface Stamp {
  readonly inputsAt: number;
  readonly outputs: readonly string[];
}

/** Runs a stage unless its inputs are unchanged and its outputs exist. */
async function stage(name: string, run: () => Promise<void>): Promise<void> {
  const [path, inputsAt] = [`${CHECKOUT}dist/${name}.stamp`, lastChange()];
  const last = stampAt(path);
  if (last?.inputsAt === inputsAt && last.outputs.every((each) => modifiedAt(`dist/${each}`) > 0))
    return;
  await run();
  writeFileSync(path, JSON.stringify({ inputsAt, outputs: entriesOf('dist') } satisfies Stamp));
}

function stampAt(path: string): Stamp | null {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Stamp;
  } catch {
    return null;
  }
}

async function writeSchema(): Promise<void> {
  const { model }: typeof import('../../src/workers/simulator-model.ts') = await built(
    'workers/simulator-model.js',
  );
  writeFileSync(`${CHECKOUT}dist/schema.json`, `${JSON.stringify(model.schema(), null, 2)}\n`);
}
