import { readdirSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** Whether the last complete build is newer than all its inputs, which include the course. */
export function isBuildCurrent(): boolean {
  const built = statSync(`${ROOT}dist/bin/main.js`, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return ['src', 'bench/build', 'scenarios/course'].every((folder) =>
    readdirSync(ROOT + folder, { recursive: true }).every(
      (name) => statSync(`${ROOT}${folder}/${name}`).mtimeMs < built,
    ),
  );
}
