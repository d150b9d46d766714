/**
 * The client that runs both in the lab and under `serve`. It inserts numbered rows through
 * node-postgres, and connects again after every error. It takes its address from libpq's variables,
 * and follows the protocol of `../rehearse/lab/application.ts`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const INTERVAL_MS = 50;
const RECONNECT_MS = 200;
/** HAProxy notices a dead host sooner, so its reaction does not race with this timeout. */
const TIMEOUT_MS = 15_000;
/** A session counts as working after this many commits. */
const WORKING_COMMITS = 10;
/** The time that the client may take to work again after its input has ended. */
const PATIENCE_MS = 30_000;

const errors = {};
/** The acknowledged IDs of each session that had any. */
const sessions = [];
let nextId = 1;
let isEnding = false;

function kindOf({ code, message }) {
  if (code !== undefined) return code;
  if (/timeout/i.test(message)) return 'timeout';
  return message === 'Connection terminated unexpectedly' ? 'closed' : message;
}

/** Writes until the first error, which it counts. Returns the table's IDs if the run is over. */
async function session() {
  const client = new pg.Client({ connectionTimeoutMillis: TIMEOUT_MS, query_timeout: TIMEOUT_MS });
  const acknowledged = [];
  let phase = 'connect';
  let idleError;
  client.on('error', (error) => {
    idleError ??= error;
  });
  try {
    await client.connect();
    phase = 'session';
    if (nextId === 1) await client.query('CREATE TABLE IF NOT EXISTS numbers (id int PRIMARY KEY)');
    while (!isEnding || acknowledged.length < WORKING_COMMITS) {
      if (idleError) throw idleError;
      const id = nextId++;
      await client.query('INSERT INTO numbers VALUES ($1)', [id]);
      if (acknowledged.push(id) === 1) sessions.push(acknowledged);
      if (sessions.length === 1 && acknowledged.length === WORKING_COMMITS) console.log('working');
      await sleep(INTERVAL_MS);
    }
    return new Set((await client.query('SELECT id FROM numbers')).rows.map(({ id }) => id));
  } catch (error) {
    const kind = `${phase}: ${kindOf(error)}`;
    errors[kind] = (errors[kind] ?? 0) + 1;
    return null;
  } finally {
    void client.end();
  }
}

/** Returns runs of consecutive numbers, each as its first and last. */
function rangesOf(ids) {
  const ranges = [];
  for (const id of ids) {
    if (ranges.at(-1)?.[1] === id - 1) ranges.at(-1)[1] = id;
    else ranges.push([id, id]);
  }
  return ranges;
}

process.stdin.resume().on('end', () => {
  isEnding = true;
  setTimeout(() => {
    console.error(`The client did not recover. Its errors were ${JSON.stringify(errors)}.`);
    process.exit(1);
  }, PATIENCE_MS);
});

let present = await session();
while (present === null) {
  await sleep(RECONNECT_MS);
  present = await session();
}
const report = {
  errors,
  acknowledged: sessions.flatMap(rangesOf),
  lost: rangesOf(sessions.flat().filter((id) => !present.has(id))),
};
process.stdout.write(`${JSON.stringify(report)}\n`, () => process.exit());
