/** Opens a folder, or the folder of a plan, as a Liquibase or Sqitch project. */

import { readdirSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { ORM_SCHEMA } from '../../import/migrations/orm-schemas.ts';
import { plansIn, planTool } from '../../import/migrations/plans.ts';
import { type Project, type ProjectSource, SQL_FILE } from '../../import/migrations/project.ts';
import type { SourceFile } from '../../import/reader.ts';
import { isFile } from '../../platform/paths.ts';
import { noteRead } from '../../platform/read-files.ts';

const MAX_DEPTH = 16;

type Read = (path: string) => SourceFile;

/**
 * Returns the source that stands for a folder with a plan. A folder without SQL gives its ORM's
 * schema file, which is refused with advice. Returns null for any other folder.
 */
export function projectIn(folder: string, read: Read): SourceFile | null {
  const searched = openProject(folder, read);
  const found = plansIn(searched);
  const project = recordingReads(searched);
  if (found !== null) {
    const source: ProjectSource = { name: folder, text: '', folder, project, ...found };
    return source;
  }
  const paths = [...project.paths];
  const schema = paths.find((path) => ORM_SCHEMA.test(path));
  const hasSql = paths.some((path) => SQL_FILE.test(path));
  return schema === undefined || hasSql ? null : project.read(schema);
}

/** If a file is a plan, returns the source that stands for its folder, and otherwise the file. */
export function withProject(file: SourceFile, path: string, read: Read): SourceFile {
  const tool = path === '-' ? null : planTool(file);
  if (tool === null) return file;
  const folder = dirname(path);
  const plan = slashed(resolve(path));
  const source: ProjectSource = {
    ...file,
    folder,
    project: recordingReads(openProject(folder, read)),
    tool,
    plans: [plan],
  };
  return source;
}

/** Makes each file that the import uses an input, unlike those in which a plan was only sought. */
function recordingReads(project: Project): Project {
  return {
    ...project,
    read(path) {
      noteRead(path);
      return project.read(path);
    },
  };
}

function openProject(folder: string, read: Read): Project {
  const root = resolve(folder);
  const paths = new Set(filesIn(root, realpathSync(root), MAX_DEPTH).map(slashed).sort());
  const shortName = (path: string) => slashed(relative(root, path));
  const files = new Map<string, SourceFile>();
  return {
    paths,
    shortName,
    read(path) {
      return files.getOrInsertComputed(path, () => read(join(folder, shortName(path))));
    },
  };
}

/** Lists files. A symbolic link counts only if it leads to a file below `realRoot`. */
function filesIn(folder: string, realRoot: string, depth: number): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.name.startsWith('.') || entry.name === 'node_modules') return [];
      if (entry.isDirectory()) return depth > 0 ? filesIn(path, realRoot, depth - 1) : [];
      if (!entry.isSymbolicLink()) return entry.isFile() ? path : [];
      return isFile(path) && realpathSync(path).startsWith(realRoot + sep) ? path : [];
    });
  } catch {
    // A plan that needs a file of an unreadable folder reports it as missing.
    return [];
  }
}

function slashed(path: string): string {
  return path.split(sep).join('/');
}
