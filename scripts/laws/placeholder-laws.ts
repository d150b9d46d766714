/** The law that the load which stands in for an unknown application causes no finding. */
import { failuresOf } from '../../src/components/failures/catalog.ts';
import { drill, localSimulator } from '../../src/index.ts';
import { type Choices, oneOf } from '../../src/testing/choices.ts';
import { importQuickStart, SWITCHING } from '../shared/quick-starts.ts';

/** Returns the values with other clients and tables. The transactions stay placeholders. */
function withOtherLoad(values, choices: Choices) {
  const { workload } = values;
  const app = {
    ...workload.clients.app,
    count: oneOf(choices, [1, 4, 40]),
    rate: `${oneOf(choices, [2, 20, 300])}/s`,
    run: { read: oneOf(choices, [1, 20]), write: oneOf(choices, [1, 5]) },
  };
  const pgbench = { scale: oneOf(choices, [1, 4, 30]) };
  const clients = { ...workload.clients, app };
  return { ...values, workload: { ...workload, pgbench, clients } };
}

function outcomeOf({ isHarmless, recovery }): string {
  return isHarmless ? 'harmless' : `a finding with the recovery "${recovery}"`;
}

/**
 * Changing the placeholder load turns no harmless failure into a finding, or the reverse, and
 * changes no failure's kind of recovery. A case has the switchover and three drawn failures.
 */
export async function placeholderLoad(choices: Choices, prepare): Promise<string[]> {
  const values = await importQuickStart(oneOf(choices, Object.keys(SWITCHING)));
  const changed = (await prepare(withOtherLoad(values, choices))).run;
  const usual = (await prepare(values)).run;
  const [{ primary }] = usual.scenario.servers.values();
  const single = failuresOf(usual.scenario, usual.values).filter(({ during }) => !during);
  // Few failures of the primary are harmless.
  const mild = single.filter(({ id }) => id.includes(':') && !id.includes(primary));
  const drawn = [mild, mild, single].map((failures) => oneOf(choices, failures).id);
  const options = { only: [`switchover:${primary}`, ...drawn], moments: 1, remedies: false };
  const before = await drill(usual, localSimulator(), options);
  const after = await drill(changed, localSimulator(), options);
  return before.failures.flatMap((row) => {
    const [was, is] = [row, after.failures.find(({ id }) => id === row.id)].map(outcomeOf);
    return is === was ? [] : `${row.id} is ${is}, but ${was} under the usual load`;
  });
}
