/** Reads a migration's role and version from its path, by the conventions of each tool. */

export type Role = 'before' | 'baseline' | 'versioned' | 'repeatable' | 'after' | 'undo';

export interface MigrationName {
  /** Null for a numbered file, which many tools use. */
  readonly tool: string | null;
  readonly role: Role;
  /** The numbers of the version; none for a callback or a repeatable migration. */
  readonly version: readonly bigint[];
  /** The name of the file, or of the folder for a tool that has one for each migration. */
  readonly label: string;
  /** The folder that lists the migration. */
  readonly parent: string;
}

const FLYWAY = /^([VUB])(\d+(?:[._]\d+)*)(?:__.*)?\.\w+$/;
const FLYWAY_ROLES: Readonly<Record<string, Role>> = { V: 'versioned', U: 'undo', B: 'baseline' };
const CALLBACK = /^(before|after)(?:Each)?Migrate(?:Applied)?(?:__.*)?\.sql$/;
const OWN_FOLDER = /^(?:migration|up|down)\.sql$/;

/** Returns null for a path that is not named like a migration. */
export function migrationName(path: string): MigrationName | null {
  const parts = path.split(/[\\/]/);
  const file = parts.pop()!;
  const inFolder = { label: file, parent: parts.join('/') };
  const flyway = { tool: 'Flyway', version: [], ...inFolder };
  const [, prefix, version] = FLYWAY.exec(file) ?? [];
  if (prefix) return { ...flyway, role: FLYWAY_ROLES[prefix]!, version: numbersIn(version!) };
  if (file.startsWith('R__')) {
    return {
      ...flyway,
      role: 'repeatable',
      label: file.replace(/\.\w+$/, '').replaceAll('_', ' '),
    };
  }
  const callback = CALLBACK.exec(file)?.[1];
  if (callback) return { ...flyway, role: callback as Role };
  const role = /(?:^|\.)(?:down|undo|rollback)\./i.test(file) ? 'undo' : 'versioned';
  if (OWN_FOLDER.test(file)) {
    const label = parts.pop() ?? '';
    const digits = /^\d[\d-]*/.exec(label)?.[0].replaceAll('-', '');
    const isPrisma = file === 'migration.sql';
    if (label === '' || (digits === undefined && !isPrisma)) return null;
    const tool = isPrisma ? 'Prisma' : 'Diesel';
    return { tool, role, version: numbersIn(digits ?? ''), label, parent: parts.join('/') };
  }
  const numbers = /^v?(\d+(?:[._-]\d+(?=[._-]))*)/i.exec(file)?.[1];
  if (numbers === undefined) return null;
  const tool = /\.(?:up|down)\.sql$/.test(file) ? 'golang-migrate' : null;
  return { tool, role, version: numbersIn(numbers), ...inFolder };
}

/** Compares versions number by number; a missing number counts as 0, so 1.0 equals 1. */
export function compareVersions(a: readonly bigint[], b: readonly bigint[]): number {
  for (let at = 0; at < Math.max(a.length, b.length); at++) {
    const difference = (a[at] ?? 0n) - (b[at] ?? 0n);
    if (difference !== 0n) return difference < 0n ? -1 : 1;
  }
  return 0;
}

function numbersIn(text: string): bigint[] {
  return (text.match(/\d+/g) ?? []).map(BigInt);
}
