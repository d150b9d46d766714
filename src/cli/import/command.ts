import { basename } from 'node:path';
import { scenarioName } from '../../import/draft.ts';
import { importScenario } from '../../import/import.ts';
import { isServerUrl } from '../../import/live/connection.ts';
import { ImportError } from '../../import/reader.ts';
import { renderNotes } from '../../import/report.ts';
import { printable } from '../../import/secrets.ts';
import { suspendHandler } from '../../platform/interrupt.ts';
import type { ImportOptions } from '../commands/import.ts';
import { commandLine, pathArgument } from '../commands/replay.ts';
import { EXIT, type ExitStatus } from '../exit.ts';
import type { Io } from '../io.ts';
import { checkWith } from './check.ts';
import { outputPaths, stemOf, writeAll } from './output.ts';
import { readSource } from './sources.ts';

const MAX_SAMPLE_SECONDS = 86_400;

/** `pgherd import SOURCE... [-o FILE]`: writes a scenario that runs, and a report on it. */
export async function importCommand(
  sources: readonly string[],
  options: ImportOptions,
  io: Io,
): Promise<ExitStatus> {
  try {
    await runImport(sources, options, io);
    return EXIT.held;
  } catch (error) {
    if (io.interrupted.aborted) return EXIT.interrupted;
    if (!(error instanceof ImportError)) throw error;
    io.stderr.write(`pgherd: ${printable(error.message)}\n`);
    return EXIT.badInput;
  }
}

async function runImport(
  sources: readonly string[],
  options: ImportOptions,
  io: Io,
): Promise<void> {
  const { output = '-', force = false, top, sample = null, period = null } = options;
  const [url = null, secondUrl] = sources.filter(isServerUrl);
  const names = [...new Set(sources)].filter((source) => !isServerUrl(source));
  if (secondUrl !== undefined) {
    throw new ImportError('import', "takes one URL; give the primary's, which lists its standbys");
  }
  if (sample !== null && (url === null || period !== null || sample > MAX_SAMPLE_SECONDS)) {
    throw new ImportError('--sample', 'needs a postgres:// URL, no --period, and at most 24h');
  }
  const paths = output === '-' ? null : outputPaths(output, names, force);
  const schemaFile = paths && basename(paths.schema);
  // Reading and parsing a large file blocks the event loop, and there is nothing to clean up yet.
  const resume = names.length > 0 ? suspendHandler() : () => {};
  const files = names.map(readSource);
  if (sample !== null) io.stderr.write(`Measuring the load for ${sample} s...\n`);
  const { scenario, schema, notes, coverage } = await importScenario({
    files,
    url,
    name: scenarioName(paths === null ? '' : stemOf(output), 'imported'),
    schemaFile,
    top,
    sampleSeconds: sample,
    periodSeconds: period,
    interrupted: io.interrupted,
    check: checkWith(io.model, schemaFile),
  }).finally(resume);
  io.interrupted.throwIfAborted();
  if (paths === null) {
    io.stdout.write(scenario);
    io.stderr.write(renderNotes(notes, coverage));
    return;
  }
  const written = [
    ...(schema === null ? [] : [[paths.schema, schema] as const]),
    [paths.scenario, scenario] as const,
  ];
  writeAll(written);
  const listed = written
    .map(([path]) => path)
    .reverse()
    .join(' and ');
  io.stdout.write(renderNotes(notes, coverage));
  io.stdout.write(
    `Wrote ${listed}; try \`${commandLine(['pgherd', 'run', pathArgument(output)])}\`\n`,
  );
}
