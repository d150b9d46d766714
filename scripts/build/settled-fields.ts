/**
 * Makes constructors give each field its final representation in V8 at once.
 *
 * V8 takes a field for a constant until it is assigned again, and for a small integer until it
 * holds a larger number. When either changes, as when a counter passes 2^31 or a server first
 * crashes, V8 discards the compiled code of every function that uses the class. A short run would
 * compile its hot functions three times. The statements added here change no value.
 */
import { existsSync, readFileSync } from 'node:fs';
import type { Plugin } from 'esbuild';

/** A field that is not `readonly`, with its name and the rest of its declaration. */
const FIELD = /^ {2}(?:private |protected )?(\w+)!?((?::| =) .*);(?: \/\/.*)?$/gm;
const LARGE_TYPE = /^: (?:Nanoseconds|Lsn|Page)(?: =|$)/;
const NUMBER_TYPE = /^(?:: number(?: =|$)| = -?\d+$)/;
const LARGE_NAME = /(?:[bB]ytes|Bits|Lsn|At|Since|Time)$|^(?:bytes|window|memoryUsed)/;

/** A constructor in the compiler's output, with its indentation. */
const CONSTRUCTOR = /^( +)constructor\(.*\{\n(?:\1 .*\n|\n)*/gm;

/** Returns the `compiled` module of a TypeScript `source`, with its fields settled. */
export function settleFields(compiled: string, source: string): string {
  const isLarge = new Map<string, boolean>();
  for (const [, name, rest] of source.matchAll(FIELD)) {
    const large = LARGE_TYPE.test(rest!) || (NUMBER_TYPE.test(rest!) && LARGE_NAME.test(name!));
    isLarge.set(name!, large || isLarge.get(name!) === true);
  }
  const settle = (name: string): string => {
    const field = `this.${name}`;
    if (!isLarge.has(name)) return '';
    return isLarge.get(name)
      ? ` { const value = ${field}; ${field} = NaN; ${field} = value; }`
      : ` ${field} = ${field};`;
  };
  return compiled.replace(CONSTRUCTOR, (body, indent: string) => {
    // One statement may assign several fields.
    const assignment = new RegExp(`^${indent}${indent}((?:this\\.\\w+ = )+).*?;(?= //|$)`, 'gm');
    return body.replace(assignment, (statement, targets: string) => {
      const names = targets.match(/\w+(?= = )/g)!;
      return statement + names.map(settle).join('');
    });
  });
}

/** Settles the fields of the modules in `dist` that were compiled from `src`. */
export const settledFields: Plugin = {
  name: 'settled-fields',
  setup: (bundler) =>
    bundler.onLoad({ filter: /\.js$/ }, ({ path }) => {
      const source = path.replace(/^(.*[\\/])dist([\\/].*)\.js$/, '$1src$2.ts');
      if (path.includes('node_modules') || source === path || !existsSync(source)) return undefined;
      return { contents: settleFields(readFileSync(path, 'utf8'), readFileSync(source, 'utf8')) };
    }),
};
