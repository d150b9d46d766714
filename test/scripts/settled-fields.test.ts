import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { settleFields } from '../../scripts/build/settled-fields.ts';

const SOURCE = `export class Meter {
  readonly name: string;
  private since: Nanoseconds = 0;
  sentBytes = 0;
  isOpen = false;
}`;

const COMPILED = `class Meter {
    constructor(name) {
        this.since = 0;
        this.sentBytes = 7;
        this.isOpen = false;
        this.name = name;
        if (name)
            this.sentBytes = this.sentBytes + 1;
        else
            this.isOpen = true;
    }
    restart() {
        this.since = 1;
    }
}`;

test('settled fields keep their values and their order', () => {
  const create = (code: string, name: string) => new (new Function(`return ${code}`)())(name);
  for (const name of ['', 'pg1']) {
    const settled = create(settleFields(COMPILED, SOURCE), name);
    expect(Object.entries(settled)).toEqual(Object.entries(create(COMPILED, name)));
  }
});

test('only the times and byte counts of a constructor become doubles', () => {
  const settled = settleFields(COMPILED, SOURCE);
  expect(settled.match(/\w+(?= = NaN)/g)).toEqual(['since', 'sentBytes']);
  expect(settled).toContain('this.isOpen = this.isOpen;');
  expect(settled).not.toContain('this.name = this.name;');
});

test.skipIf(process.env['SKIP_BUILD'])("the compiler's output has the expected layout", () => {
  const text = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
  const settled = settleFields(text('dist/kernel/simulation.js'), text('src/kernel/simulation.ts'));
  expect(settled).toContain('this.now = NaN');
});
