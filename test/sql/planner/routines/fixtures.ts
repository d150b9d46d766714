/** Plans a workload once, and runs any one of its transactions on its own. */

import { SECOND } from '../../../../src/kernel/index.ts';
import { partsOfRowId } from '../../../../src/postgres/locking/row-locks.ts';
import type { Instance } from '../../../../src/replication/instance.ts';
import { buildWorld } from '../../../../src/run/build/world.ts';
import { formatProblem, loadScenario } from '../../../../src/run/index.ts';
import { answerSchema, type PlanRequest } from '../../../../src/sql/compile/request.ts';
import { ask } from '../../../../src/sql/planner/ask.ts';
import type { PlanningServer } from '../../../../src/sql/planner/pglite.ts';
import { FAILURES } from '../../../../src/workload/events.ts';

export interface Workload {
  readonly schema: string;
  readonly statistics: object;
  readonly transactions: Readonly<Record<string, string>>;
}

function indented(text: string, by: number): string {
  return text.replace(/^/gm, ' '.repeat(by));
}

/** The schema's first line is line 5 of the scenario, and each line is indented by 4. */
function scenarioText({ schema, statistics, transactions }: Workload, clients: object): string {
  const settings = {
    version: 15,
    autovacuum: 'off',
    full_page_writes: 'off',
    shared_buffers: '32MB',
  };
  return `duration: 1h
servers: {main: {postgresql: ${JSON.stringify(settings)}}}
workload:
  schema: |
${indented(schema, 4)}
  statistics: ${JSON.stringify(statistics)}
  transactions:
${Object.entries(transactions)
  .map(([name, script]) => `    ${name}: |\n${indented(script, 6)}`)
  .join('\n')}
  clients: {app: ${JSON.stringify({ connect: 'main', ...clients })}}
`;
}

export async function planWorkload(postgres: PlanningServer, workload: Workload) {
  const load = (
    clients: object,
    plans: NonNullable<Parameters<typeof loadScenario>[1]>['plans'],
  ) => {
    const loaded = loadScenario(scenarioText(workload, clients), {
      file: 's',
      ...(plans && { plans }),
    });
    if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
    return loaded;
  };
  const any = { count: 1, run: Object.keys(workload.transactions)[0] };
  const requests: PlanRequest[] = [];
  load(any, (request) => void requests.push(request));
  const asked = await ask(postgres, requests[0]!);
  // The answer takes the way through the plan cache.
  const planned = asked.ok
    ? { ok: true as const, answer: answerSchema.parse(JSON.parse(JSON.stringify(asked.answer))) }
    : asked;
  const warnings = load(any, () => planned).warnings.map(formatProblem);

  /** Runs a transaction until it has ended `times` times. */
  const run = (transaction: string, times = 1, count = 1) => {
    const think = count === 1 ? { think: '1ms' } : {};
    const { scenario } = load({ count, run: transaction, ...think }, () => planned);
    const { sim, observed } = buildWorld(scenario, 1);
    const server = () => (observed.instances[0] as Instance).server;
    const failures: string[] = [];
    const latencies: number[] = [];
    /** The keys of the rows that were inserted, updated or deleted, by table. */
    const changed: Record<string, number[]> = {};
    let commits = 0;
    observed.workload.failed.observe((_at, _session, _script, failure) => {
      failures.push(FAILURES[failure]!);
    });
    observed.workload.acknowledged.observe((_at, _session, _script, latency) => {
      latencies.push(latency / SECOND);
    });
    observed.workload.commitAcknowledged.observe(() => void commits++);
    server().context.events.rows.changed.observe((_server, _session, row) => {
      const { relation, key } = partsOfRowId(row);
      const { name } = server().storage.tables.find(
        ({ definition }) => definition.relation === relation,
      )!.definition;
      changed[name] = [...(changed[name] ?? []), key];
    });
    while (latencies.length + failures.length < times && sim.now < 60 * SECOND) {
      sim.run(sim.now + SECOND / 2000);
    }
    const { kinds } = server().wal.counts;
    const wal = Object.fromEntries(kinds.map((each) => [each.kind, each]));
    const rows = Object.fromEntries(
      Object.entries(changed).map(([name, keys]) => [name, keys.length]),
    );
    return { changed, rows, failures, latencies, commits, wal, server: server() };
  };
  return { warnings, run };
}
