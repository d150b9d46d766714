import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

/** Creates a folder that `hook` removes. Within a test, pass `onTestFinished`. */
export function temporaryFolder(hook: (remove: () => void) => void = afterAll): string {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'pgherd-'));
  hook(() => folder.remove());
  return folder.path;
}
