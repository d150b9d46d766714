/** Runs `pgherd serve --drill` on the shop. */

import { join } from 'node:path';
import { temporaryFolder } from '../helpers/folder.ts';
import { program, start } from './command.ts';

export function folderFor({ onTestFinished }) {
  const folder = temporaryFolder(onTestFinished);
  return folder;
}

/** Returns the status, the result, and each row's outcome with the names of its causes. */
export async function drillShop(context, design, failures, mistakes = [], options = []) {
  const words = [
    ...[design, ...failures.flatMap((id) => ['--failure', id]), '--wait', '12s', '--json', '-'],
    ...['--request', 'curl -fsS --noproxy "*" --unix-socket "$SOCKET" "localhost/$PGHERD_TOKEN"'],
    ...[...options, '--', ...program('shop.mjs'), ...mistakes],
  ];
  const env = { SOCKET: join(folderFor(context), 'shop'), REPLICA: 'PGHERD_URL_PG2' };
  const { status, out, err } = await start(words, env).ended;
  if (out === '') throw new Error(err);

  const drill = JSON.parse(out);
  if (drill.failedStart) throw new Error([drill.answer, ...drill.failedStart.output].join('\n'));
  const rows = drill.failures.map(({ id, outcome, result }) =>
    [id, outcome, ...(result?.causes.map(({ name }) => name) ?? [])].join(' '),
  );
  return { status, rows, ...drill };
}
