/** Turns a recording into a scenario in which step `n` is sent at second `n + 1`. */
import {
  FLUSH,
  groupTransactions,
  type Recording,
  SETTINGS,
  STANDBY,
  usesChildren,
  usesStandby,
  writeSchema,
} from './interleaving.ts';

/** Returns the indexes of each transaction's steps, by the name of the client that runs it. */
export function assignClients({ steps }: Recording): Map<string, number[]> {
  const transactions = groupTransactions(steps).map((each) => each.map((s) => steps.indexOf(s)));
  return new Map(transactions.map((indexes) => [`from_step_${indexes[0]}`, indexes]));
}

export function writeScenario(recording: Recording): string {
  const { steps, rows } = recording;
  const servers: Record<string, object> = { pg1: {} };
  const statistics: Record<string, object> = { t: { rows }, flushes: { rows: 0 } };
  const transactions: Record<string, string> = {};
  const clients: Record<string, object> = {};
  for (const [name, indexes] of assignClients(recording)) {
    const first = indexes[0]!;
    const connect = steps[first]!.session === STANDBY ? 'pg2' : 'pg1';
    transactions[name] = writeScript(recording, indexes);
    clients[name] = { at: `${first + 1}s`, run: name, connect };
  }
  if (usesChildren(recording)) statistics['child'] = { rows: 0 };
  if (usesStandby(recording)) {
    servers['pg2'] = { standby_of: 'pg1' };
    transactions['flush'] = FLUSH;
    clients['flush'] = { starts: '500ms', every: '1s', run: 'flush', connect: 'pg1' };
  }
  const workload = { schema: writeSchema(recording), statistics, transactions, clients };
  const duration = `${steps.length + 3}s`;
  return JSON.stringify({ duration, postgresql: SETTINGS, servers, workload });
}

/** Each sleep lasts from the end of the real statement until the transaction's next step. */
function writeScript({ steps, results }: Recording, indexes: readonly number[]): string {
  let script = '';
  let now = indexes[0]!;
  for (const index of indexes) {
    if (index > now) script += `\\sleep ${index - now} s\n`;
    script += `${steps[index]!.sql};\n`;
    now = results[index]?.endedAt ?? index;
  }
  return script;
}
