/** Runs the test files in its arguments in order, and tells the parent process how each ends. */
import { relative } from 'node:path';
import { BaseSequencer, createVitest, type Reporter } from 'vitest/node';
import config from '../../vitest.config.ts';
import { ROOT } from '../shared/source.ts';
import { isCountedFailure } from './counted.ts';

export interface FileEvent {
  readonly kind: 'started' | 'ended' | 'failed';
  readonly file: string;
  readonly test?: string;
}

const files = process.argv.slice(2);
const pathOf = ({ moduleId }: { moduleId: string }): string => relative(ROOT, moduleId);
const send = (event: FileEvent) => process.send!(event);

class InOrder extends BaseSequencer {
  override async sort(specifications) {
    return specifications.toSorted((a, b) => files.indexOf(pathOf(a)) - files.indexOf(pathOf(b)));
  }
}

/** Reports a failure that counts, and ends the run in a way that lets the file clean up. */
function judge(module, test: string, errors: readonly { message?: string }[] = []): void {
  if (!errors.some(({ message = '' }) => isCountedFailure(test, message))) return;
  send({ kind: 'failed', file: pathOf(module), test });
  void vitest.cancelCurrentRun('test-failure');
}

const reporter: Reporter = {
  onTestModuleQueued: (module) => void send({ kind: 'started', file: pathOf(module) }),
  onTestCaseResult(test) {
    const { state, errors } = test.result();
    if (state === 'failed') judge(test.module, test.fullName, errors);
  },
  onTestModuleEnd(module) {
    judge(module, 'outside its tests', module.errors());
    for (const suite of module.children.allSuites()) judge(module, suite.fullName, suite.errors());
    send({ kind: 'ended', file: pathOf(module) });
  },
};

// The copy is already built, so the plugin that compiles is left out.
const { projects: _, ...shared } = config.test!;
const vitest = await createVitest('test', {
  ...shared,
  ...{ config: false, root: ROOT, watch: false, cache: false, include: files, maxWorkers: 1 },
  reporters: [reporter],
  sequence: { sequencer: InOrder },
});
await vitest.start();
await vitest.close();
process.disconnect!();
