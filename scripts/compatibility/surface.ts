/** Reads the public names of a built copy of pgherd: everything that programs may rely on. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Sorted names by kind. */
export type Surface = Record<string, string[]>;

const sorted = (names) => [...new Set<string>(names)].sort();

/** `root` is a package folder with `dist/` built. */
export async function surfaceOf(root: string): Promise<Surface> {
  const load = (path) => import(pathToFileURL(join(root, path)).href);
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { scenarioJsonSchema } = await load('dist/index.js');
  const { invariants } = await load('dist/testing/index.js');
  const { METRICS } = await load('dist/measure/catalog.js');
  const { runProgram } = await load('dist/cli/program.js');
  const { connectionStrings } = await load('dist/serve/clients/connection-strings.js');
  const files = readdirSync(join(root, 'scenarios'), { recursive: true, encoding: 'utf8' });
  const schema = scenarioJsonSchema();
  return {
    entryPoints: sorted([...Object.keys(manifest.exports), ...Object.keys(manifest.bin)]),
    exports: sorted(await exportsOf(root, manifest, load)),
    commands: sorted(await commandsOf(runProgram)),
    views: sorted(await viewsOf(runProgram)),
    scenarioKeys: sorted(keysOf(schema, schema, '')),
    bundledScenarios: sorted(
      files.filter((file) => file.endsWith('.yaml')).map((file) => basename(file, '.yaml')),
    ),
    metrics: sorted(METRICS.flatMap(({ name, kind }) => expanded(`${name} (${kind})`))),
    invariants: sorted(Object.keys(invariants)),
    warningCodes: sorted(warningCodesOf(root)),
    serveVariables: sorted(serveVariablesOf(connectionStrings)),
  };
}

/** Codes exist only as types. `test/measure/warnings.slow.test.ts` checks their page. */
function warningCodesOf(root: string): string[] {
  const page = readFileSync(join(root, 'docs/reference/warnings.md'), 'utf8');
  return [...page.matchAll(/^\| `([a-z-]+)`/gm)].map(([, code]) => code);
}

/** The environment variables that `serve` gives an application which uses every libpq option. */
function serveVariablesOf(connectionStrings): string[] {
  const ports = [{ number: 5432, route: { name: 'kind.name' } }];
  const options = { targetSessionAttrs: 'read-write', loadBalanceHosts: true, connectTimeout: 1 };
  return Object.keys(connectionStrings(ports, ports, options, 'password').env);
}

/** Values come from the built modules; types exist only in the source of the entry points. */
async function exportsOf(root, manifest, load) {
  const names: string[] = [];
  for (const [entry, target] of Object.entries<{ default?: string; types: string }>(
    manifest.exports,
  )) {
    if (target.default === undefined) continue;
    for (const [name, value] of Object.entries(await load(target.default))) {
      names.push(`${entry} ${typeof value} ${name}`);
    }
    const path = target.types.replace(/dist(\/types)?/, 'src').replace(/\.d\.ts$/, '.ts');
    const source = readFileSync(join(root, path), 'utf8');
    for (const [, allTypes, list] of source.matchAll(/^export (type )?\{([^}]*)\}/gm)) {
      for (const item of list.split(',').map((each) => each.trim())) {
        const isType = item !== '' && (allTypes || item.startsWith('type '));
        if (isType) names.push(`${entry} type ${item.split(' ').at(-1)}`);
      }
    }
    for (const [, name] of source.matchAll(/^export (?:interface|type) (\w+)/gm))
      names.push(`${entry} type ${name}`);
  }
  return names;
}

async function outputOf(runProgram, words) {
  let text = '';
  const output = { write: (chunk) => (text += chunk), columns: 100 };
  await runProgram(words, { stdout: output, stderr: output, version: '0' });
  return text;
}

/** The views that `pgherd at` lists. */
async function viewsOf(runProgram) {
  const listing = await outputOf(runProgram, ['at', 'any.yaml', '0s']);
  return listing.match(/^\S.*?(?= {2})/gm) ?? [];
}

/** Commands and their flags, as `--help` lists them. */
async function commandsOf(runProgram) {
  const help = (...words) => outputOf(runProgram, [...words, '--help']);
  const flags = (text) =>
    [...text.matchAll(/^ {2}(?:(-\w), )?(--[\w-]+)( <)?/gm)].flatMap(([, short, long, value]) => [
      ...(short ? [short] : []),
      value ? `${long} VALUE` : long,
    ]);
  const top = await help();
  const listed = top.slice(top.indexOf('Options:')).matchAll(/^ {2}([a-z]+) /gm);
  const names = flags(top);
  for (const [, command] of listed) {
    names.push(command);
    if (command === 'help') continue;
    for (const flag of flags(await help(command))) names.push(`${command} ${flag}`);
  }
  return names;
}

/** Every key path of a JSON Schema, and every word of its enumerations. */
function keysOf(node, root, path) {
  if (typeof node !== 'object' || node === null) return [];
  const at = (child, suffix = '') => keysOf(child, root, path + suffix);
  // Settings are the same wherever they may be set, so one place stands for all.
  if (node.properties?.shared_buffers && path !== '.postgresql') return [];
  const target = node.$ref ? root.$defs[node.$ref.split('/').at(-1)] : null;
  return [
    ...at(target),
    ...(node.enum ?? []).map((word) => `${path}=${word}`),
    ...[node.anyOf, node.oneOf, node.allOf].flatMap((all) => (all ?? []).flatMap((c) => at(c))),
    ...Object.entries(node.properties ?? {}).flatMap(([key, child]) => [
      `${path}.${key}`,
      ...at(child, `.${key}`),
    ]),
    ...at(node.additionalProperties, '.*'),
    ...at(node.items, '[]'),
  ];
}

/** `a.{b,c}` stands for `a.b` and `a.c`. */
function expanded(name) {
  const choice = /\{([^}]*)\}/.exec(name);
  if (choice === null) return [name];
  return choice[1].split(',').flatMap((word) => expanded(name.replace(choice[0], word)));
}
