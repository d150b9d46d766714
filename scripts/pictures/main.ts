/**
 * `npm run docs:pictures [NAME...]` takes the pictures in `docs/images`, or only the named ones. It
 * leaves a file as it is if the page still looks the same.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { parse } from 'node:path';
import { ROOT } from '../../src/platform/assets.ts';
import { EXAMPLES, PICTURES } from './catalog.ts';
import { compactPng } from './encoding.ts';
import { Studio } from './studio.ts';

/** The package ships the pictures, so their sizes are limited. */
const MOST_BYTES = { png: 150_000, gif: 1_200_000 };

function fileNamed(name: string): string {
  const files = Object.keys(PICTURES);
  const file = files.find((each) => each === name || parse(each).name === name);
  if (file) return file;
  process.stderr.write(`There is no picture "${name}". The pictures are ${files.join(', ')}.\n`);
  process.exit(2);
}

const names = process.argv.slice(2);
const files = names.length > 0 ? names.map(fileNamed) : Object.keys(PICTURES);
const studio = await Studio.start();
try {
  for (const file of files) {
    const taken = await studio.take(PICTURES[file]!, EXAMPLES[file]);
    const kind = file.endsWith('.png') ? 'png' : 'gif';
    const bytes = kind === 'png' ? compactPng(taken) : taken;
    const path = new URL(`docs/images/${file}`, ROOT);
    const isSame = existsSync(path) && readFileSync(path).equals(bytes);
    const state = isSame ? 'unchanged' : 'written';
    if (!isSame) writeFileSync(path, bytes);

    const isLarge = bytes.length > MOST_BYTES[kind];
    const excess = isLarge ? `, which is over the limit of ${MOST_BYTES[kind] / 1000} kB` : '';
    const size = `${Math.round(bytes.length / 1000)} kB${excess}`;
    process.stdout.write(`${file}: ${state}, ${size}\n`);
    if (isLarge) process.exitCode = 1;
  }
} finally {
  await studio.close();
}
