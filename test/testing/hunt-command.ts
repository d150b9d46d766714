/** Runs `pgherd hunt` on a changed `mistakes/base.yaml`, in a folder that the test removes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { runProgram } from '../../src/cli/program.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { BASE } from '../../validation/mistakes/catalog.ts';
import { inlineExecutor } from '../cli/inline-executor.ts';
import { stubIo } from '../cli/stub.ts';
import { temporaryFolder } from '../helpers/folder.ts';

/** Returns the fields of the JSON, with the status, the output and the names of the causes. */
export async function hunt(set, words = [], { file = '', change, ...hooks } = {}) {
  const folder = temporaryFolder(onTestFinished);
  const at = (name) => join(folder, name);
  const text = BASE.replace(/^invariants:.*/m, '');
  writeFileSync(at('it.yaml'), change ? stringify(change(parse(text))) : text);
  writeFileSync(at('hunt.json'), '');

  const io = stubIo({ model, execute: inlineExecutor(model), ...hooks });
  const outputs = ['--json', at('hunt.json'), '--out', at('found.yaml')];
  if (!words.includes('--stop-at-first')) outputs.push('--repair', at('repaired.yaml'));
  const changes = set.flatMap((each) => ['--set', each]);
  const status = await runProgram(
    ['hunt', file || at('it.yaml'), ...outputs, ...changes, ...words],
    io,
  );

  const json = JSON.parse(readFileSync(at('hunt.json'), 'utf8') || '{}');
  const names = (json.counterexamples ?? []).map(({ name }) => name);
  return { status, out: io.stdout.text, err: io.stderr.text, names, ...json };
}
