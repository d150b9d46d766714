import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { isScalar, isSeq, parseDocument, type Scalar, visit } from 'yaml';
import { isFile } from '../platform/paths.ts';
import { readYaml } from '../scenario/document/yaml.ts';

/** Keys that name a file, and the paths under `set` and `sweep` that end in one. */
const FILE_KEY = /(?:^|\.)(?:file|profile)$/;

/** A scenario's text for a copy at `to`, with its relative paths leading to the same files. */
export function rebased(text: string, from: string, to: string): string {
  const [fromFolder, toFolder] = [resolve(dirname(from)), resolve(dirname(to))];
  if (fromFolder === toFolder || !readYaml(text).ok) return text;
  const names: Scalar[] = [];
  visit(parseDocument(text, { uniqueKeys: false }), {
    Pair(_, { key, value }) {
      if (isScalar(key) && FILE_KEY.test(String(key.value)))
        names.push(...(isSeq(value) ? value.items : [value]).filter(isScalar));
    },
  });
  names.sort((a, b) => a.range![0] - b.range![0]);
  return names.reduceRight((result, { value: name, range }) => {
    if (typeof name !== 'string' || isAbsolute(name)) return result;
    const target = resolve(fromFolder, name);
    if (!isFile(target)) return result;
    const path = relative(toFolder, target).replaceAll(sep, '/');
    return result.slice(0, range![0]) + JSON.stringify(path) + result.slice(range![1]);
  }, text);
}
