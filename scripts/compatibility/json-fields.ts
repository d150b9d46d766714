/** Lists the fields of the JSON that commands print, so that versions can be compared. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Maps whose keys are metric names or scenario keys, which `surface.ts` covers. */
const MAPS =
  /\/(metrics|withUnfinished|origins|seriesOrigins|set|changes|scenario|assumed\[\]\/value)$/;
/** A hunt's worst schedules consist of scenario keys, and the faults that it draws may change. */
const DRAWN_FAULT = /^\/worst\/.*\/faults\[\]$/;
/** A wait event has a series only if a sample happens to see it. */
const WAIT_EVENT = /(?<=^active_sessions\.).*/;

export const SIZE_SHOP = 'size shop.yaml --out /dev/null --json -';

/** Commands that print JSON when they run in `v1/d0f6d8b8/`. */
export const JSON_COMMANDS = [
  'run played.yaml --json -',
  'run shop.yaml --set duration=35s --set postgresql.checkpoint_timeout=30s --json -',
  'run shop.yaml --precision 20% --set duration=1min --json -',
  'run busy.yaml --fast --json -',
  'capacity busy.yaml --transactions 1000 --json -',
  'size busy.yaml --set duration=3s --slo latency.p99<1ms --json -',
  'claims claims.yaml --json',
  SIZE_SHOP,
  'size ../c3c241bd/lone.yaml --availability 99% --set size.replicas=[0] ' +
    '--no-ladder --out /dev/null --json -',
];

/** Returns `PATH: TYPE` for every field, sorted. The type of null is `any`. */
export function jsonFields(document: unknown): string[] {
  const fieldsOf = (value, path) => {
    if (value === null) return [`${path}: any`];
    if (Array.isArray(value))
      return [`${path}: list`, ...value.flatMap((item) => fieldsOf(item, `${path}[]`))];
    if (typeof value !== 'object') return [`${path}: ${typeof value}`];
    if (MAPS.test(path) || DRAWN_FAULT.test(path)) return [`${path}: object`];
    const children = Object.entries(value).flatMap(([key, item]) =>
      fieldsOf(item, `${path}/${key.replace(WAIT_EVENT, '*')}`),
    );
    return path === '' ? children : [`${path}: object`, ...children];
  };
  return [...new Set<string>(fieldsOf(document, ''))].sort();
}

/** Returns the released fields that `document` lacks, or has with another type. */
export function missingFields(released: readonly string[], document: unknown): string[] {
  const fields = new Set(jsonFields(document));
  const pathOf = (field) => field.slice(0, field.lastIndexOf(':'));
  const paths = new Set([...fields].map(pathOf));
  return released.filter((field) =>
    field.endsWith(': any') ? !paths.has(pathOf(field)) : !fields.has(field),
  );
}

/** Returns the JSON result that a release wrote to `v1/RELEASE/FILE`. */
export function storedResult(release: string, file: string) {
  return JSON.parse(
    readFileSync(
      new URL(`../../test/compatibility/v1/${release}/${file}`, import.meta.url),
      'utf8',
    ),
  );
}

/** Runs each of `JSON_COMMANDS` in `folder`, and returns the fields of its output. */
export function recordJsonFields(program: string, folder: string): Record<string, string[]> {
  const options = { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 26 } as const;
  const fieldsOf = (command) => {
    const words = [program, ...command.split(' ')];
    const { stdout, stderr } = spawnSync(process.execPath, words, options);
    if (stdout === '') throw new Error(`pgherd ${command} printed no JSON: ${stderr}`);
    return jsonFields(JSON.parse(stdout));
  };
  return Object.fromEntries(JSON_COMMANDS.map((command) => [command, fieldsOf(command)]));
}
