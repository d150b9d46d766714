/** Draws the interleaving of a seed: two or three sessions that compete for a few rows. */
import { Random } from '../../src/kernel/random.ts';
import {
  LEVELS,
  mergeScripts,
  pickChoice,
  ROW_LOCKS,
  STANDBY_LEVELS,
  TABLE_LOCKS,
  WAIT_POLICIES,
} from './choices.ts';
import { type Interleaving, STANDBY, type Step } from './interleaving.ts';

/** The kinds of statement in each family's transactions. A repeated kind is more frequent. */
const FAMILIES = {
  updates: ['select', 'update', 'update', 'lockRow'],
  upserts: ['select', 'update', 'lockRow', 'delete', 'insert', 'upsert', 'upsert'],
  children: ['addChild', 'addChild', 'addChild', 'upsert', 'update', 'lockRow', 'delete'],
  ranges: ['update', 'sumRange', 'updateRange', 'lockRange', 'deleteRange'],
  savepoints: ['select', 'update', 'update', 'lockRow', 'delete', 'insert', 'lockTable'],
  ddl: ['select', 'update', 'update', 'lockRow', 'lockTable', 'addColumn', 'ddl', 'ddl'],
  vacuum: ['select', 'update', 'update', 'delete', 'insert'],
  standby: ['update', 'update', 'update', 'delete', 'insert', 'addColumn'],
} as const;

type Family = keyof typeof FAMILIES;
type Kind = (typeof FAMILIES)[Family][number];

const RANGES = ['id BETWEEN 1 AND 2', 'id BETWEEN 3 AND 4', 'id IN (2, 3)'];
const CONFLICT_ACTIONS = ['DO NOTHING', '(id) DO UPDATE SET v = t.v + 1'];
/** The planner scans the smaller table, and uses the index of the larger one. */
const TABLE_ROWS = [5, 2000];

export function drawInterleaving(seed: number): Interleaving {
  const families = Object.keys(FAMILIES) as Family[];
  const family = families[seed % families.length]!;
  const drawing = new Drawing(family, new Random(`interleaving ${seed}`));
  return { name: `${family}-${seed}`, rows: drawing.rows, steps: drawing.drawSteps() };
}

class Drawing {
  readonly rows: number;
  private readonly family: Family;
  private readonly random: Random;
  private columns = 0;
  private indexes = 0;

  constructor(family: Family, random: Random) {
    this.family = family;
    this.random = random;
    this.rows = this.pick(TABLE_ROWS);
  }

  drawSteps(): Step[] {
    const scripts = this.family === 'standby' ? this.drawWithStandby() : this.drawOnPrimary();
    return mergeScripts(this.random, scripts);
  }

  private drawOnPrimary(): Map<string, string[]> {
    const levels = this.random.chance(0.5) ? [this.pick(LEVELS)] : [...LEVELS, 'READ UNCOMMITTED'];
    const scripts = new Map<string, string[]>();
    for (const session of this.pick(['ab', 'abc'])) {
      const script = this.drawBlock(levels, FAMILIES[this.family]);
      if (this.random.chance(0.5)) script.push(this.drawLoneStatement());
      scripts.set(session, script);
    }
    if (this.family === 'vacuum') scripts.set('c', this.drawCleanup());
    return scripts;
  }

  private drawWithStandby(): Map<string, string[]> {
    return new Map([
      ['a', [...this.drawBlock(LEVELS, FAMILIES.standby), this.drawLoneStatement()]],
      ['b', this.drawCleanup()],
      [STANDBY, [...this.drawBlock(STANDBY_LEVELS, ['select']), this.drawStatement('select')]],
    ]);
  }

  private drawCleanup(): string[] {
    const change = this.drawStatement(this.pick(['update', 'delete']));
    return [change, 'VACUUM t', this.pick(['VACUUM t', 'VACUUM FREEZE t'])];
  }

  private drawBlock(levels: readonly string[], kinds: readonly Kind[]): string[] {
    const length = this.pick([1, 2, 2, 3]);
    const body = Array.from({ length }, () => this.drawStatement(this.pick(kinds)));
    if (this.family === 'savepoints') {
      const first = this.random.integer(0, length - 1);
      const ending = this.pick(['ROLLBACK TO', 'ROLLBACK TO', 'RELEASE']);
      body.splice(this.random.integer(first + 1, length), 0, `${ending} SAVEPOINT p`);
      body.splice(first, 0, 'SAVEPOINT p');
    }
    const end = this.random.chance(0.75) ? 'COMMIT' : 'ROLLBACK';
    return [`BEGIN ISOLATION LEVEL ${this.pick(levels)}`, ...body, end];
  }

  private drawLoneStatement(): string {
    if (this.random.chance(0.5)) return this.drawStatement(this.pick(['select', 'update']));
    if (this.family !== 'ddl') return 'VACUUM t';
    if (this.random.chance(2 / 3)) return this.pick(['VACUUM t', 'VACUUM FULL t']);
    return `CREATE INDEX CONCURRENTLY i${++this.indexes} ON t (v)`;
  }

  private drawStatement(kind: Kind): string {
    const newKey = this.rows + 1;
    const kinds: readonly Kind[] = FAMILIES[this.family];
    const key = this.pick([1, 1, 2, kinds.includes('insert') ? newKey : 3]);
    switch (kind) {
      case 'select':
        return `SELECT v FROM t WHERE id = ${key}`;
      case 'update':
        return `UPDATE t SET v = v + 1 WHERE id = ${key}`;
      case 'delete':
        return `DELETE FROM t WHERE id = ${key}`;
      case 'insert':
        return `INSERT INTO t (id, v) VALUES (${this.pick([1, newKey, newKey])}, 0)`;
      case 'upsert':
        return `${this.drawStatement('insert')} ON CONFLICT ${this.pick(CONFLICT_ACTIONS)}`;
      case 'lockRow': {
        const clause = `FOR ${this.pick(ROW_LOCKS)}${this.pick(WAIT_POLICIES)}`;
        return `SELECT v FROM t WHERE id = ${key} ${clause}`;
      }
      case 'addChild':
        return `INSERT INTO child (parent) VALUES (${key})`;
      case 'sumRange':
        return `SELECT sum(v) FROM t WHERE ${this.pick(RANGES)}`;
      case 'updateRange':
        return `UPDATE t SET v = v + 1 WHERE ${this.pick(RANGES)}`;
      case 'lockRange':
        return `SELECT v FROM t WHERE ${this.pick(RANGES)} ORDER BY id FOR UPDATE`;
      case 'deleteRange':
        return `DELETE FROM t WHERE ${this.pick(RANGES)}`;
      case 'lockTable':
        return `LOCK t IN ${this.pick(TABLE_LOCKS)} MODE`;
      case 'addColumn':
        return `ALTER TABLE t ADD COLUMN c${++this.columns} int`;
      case 'ddl':
        if (this.random.chance(2 / 3)) return this.pick(['ANALYZE t', 'TRUNCATE t']);
        return `CREATE INDEX i${++this.indexes} ON t (v)`;
    }
  }

  private pick<const Choice>(choices: readonly Choice[]): Choice {
    return pickChoice(this.random, choices);
  }
}
