/** Collects the parts of the account that do not belong to one family of metrics. */
import { fromSeconds, toSeconds } from '../../kernel/time.ts';
import type { Observed } from '../observed.ts';
import type { SharedMeters } from '../shared-meters.ts';
import { Backlogs } from './backlogs.ts';
import { commitsAtRisk, unflushedWrites } from './commits.ts';
import type { Unfinished } from './entry.ts';
import { ClientRecovery } from './recovery.ts';
import { type Findings, unservedClients } from './requests.ts';
import { faultsNeverBegun, faultsUnderWay, idleGroups, switchoversNotMade } from './schedule.ts';

/**
 * Starts to watch a run's clusters, commits and faults, and returns a function that gives their
 * entries when it is over. These need no metrics, so the trials of a hunt have them too.
 */
export function watchClusters(run: Observed, shared: SharedMeters): () => Unfinished[] {
  const { clusters, ledger, faults } = shared;
  return () => {
    const states = clusters.states(ledger.report.all.lost > 0);
    return [
      ...commitsAtRisk(run, ledger, states, faults),
      ...unflushedWrites(run, faults),
      ...states.flatMap(({ entries }) => entries),
      ...faultsNeverBegun(run, faults),
      ...faultsUnderWay(run, faults),
    ];
  };
}

/** The part of the account that concerns the clients. It must be created before the first event. */
export class ClientAccount {
  private readonly backlogs: Backlogs;
  private readonly recovery: ClientRecovery;
  private readonly switchovers: () => Unfinished[];

  constructor(run: Observed, { faults, inFlight, failovers }: SharedMeters) {
    this.switchovers = () => switchoversNotMade(run, faults, failovers);
    this.backlogs = new Backlogs(run, inFlight);
    this.recovery = new ClientRecovery(run, faults, inFlight);
  }

  sample(): void {
    this.backlogs.sample();
  }

  /** Returns the entries, and counts the outages of shards as downtime on the sheet. */
  close(findings: Findings): Unfinished[] {
    const { run, sheet } = findings;
    countShardOutages(findings);
    const known = unservedClients(findings);
    // Without an error, the outage of a group may be only its long transactions.
    const hasErrors = Boolean(sheet.values.get('errors'));
    const outages = [
      ...findings.outages.map(({ at }) => at),
      ...known.flatMap(({ kind, since }) => (kind === 'outage' && hasErrors ? (since ?? []) : [])),
    ].map(fromSeconds);
    const isNew = ({ subject, operation, reach }: Unfinished): boolean =>
      !known.some(
        (each) =>
          each.subject === subject &&
          each.operation === operation &&
          JSON.stringify(each.reach) === JSON.stringify(reach),
      );
    return [
      ...known,
      ...this.recovery.entries(sheet, outages).filter(isNew),
      ...this.backlogs.entries(sheet),
      ...this.switchovers(),
      ...idleGroups(run, sheet),
    ];
  }
}

/**
 * A success on any node ends the measured downtime, although the rows of one were out of reach. So
 * such an outage raises both the metric and the figure that `slo` judges.
 */
function countShardOutages({ run, sheet, partialOutages, requests }: Findings): void {
  const start = toSeconds(run.warmup);
  const end = toSeconds(run.clock.now);
  for (const { kind, clients, operation, from, until } of partialOutages) {
    if (kind !== 'node') continue;
    const downtime = `outage.${operation}`;
    const names = [downtime, `clients.${clients}.${downtime}`];
    const ongoing = until === null ? names.map((each) => `${each}.ongoing`) : [];
    const value = (until ?? end) - Math.max(from, start);
    for (const name of [...names, ...ongoing, `${downtime}.worst_group`]) {
      sheet.raise(name, value);
      const figure = requests[name];
      if (figure?.kind !== 'downtime' || figure.value >= value) continue;
      const { kind, possible } = figure;
      const isOngoing = figure.isOngoing || until === null;
      const own = { value, from: Math.max(from, start), group: clients, transaction: null };
      Object.assign(requests, { [name]: { kind, ...own, isOngoing, possible } });
    }
  }
}
