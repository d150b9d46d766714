/**
 * The law of the broken subject. If the thing that a metric or an invariant watches is stopped for
 * good, no limit on it passes, however generous. The limits come from the metrics of the healthy
 * run, so a new metric or component needs no test of its own.
 */
import { faultTargetsOf } from '../../src/run/reschedule.ts';
import { oneOf } from '../../src/testing/choices.ts';
import { generousLimits, invariantOf, judged, tried, withFaults } from './trial.ts';

const STOP = 5;
const END = 12;
/** Work that was under way at the stop has ended by this second. */
const SETTLED = STOP + 1;

/** Returns lists of targets: all servers, all that replicate from the first one, and any other. */
function targetsOf({ scenario }, choices) {
  const { programs } = faultTargetsOf(scenario);
  const [first, ...others] = scenario.servers.keys();
  const consumers = programs.filter((name) => name.startsWith('logical.'));
  return [[first, ...others], [...others, ...consumers], [oneOf(choices, programs)]];
}

/** Returns a test of whether the harm that a metric measures has happened, by the run's events. */
function harmIn({ scenario }, { recording, result }) {
  const running = recording.running().map(({ name }) => name);
  const isUnserved = ({ scope, subject, operation }) => {
    const own = recording.requests.filter(
      (each) =>
        (scope !== 'clients' || each.group === subject) &&
        (operation ?? each.operation) === each.operation,
    );
    const later = own.filter(({ until }) => until > SETTLED);
    return later.some(({ from }) => from < END - 2) && !later.some(({ isServed }) => isServed);
  };
  const isWritten = [...recording.committedAt.values()].some((at) => at > SETTLED);
  const isAllDown = running.length === 0 && isUnserved({ operation: null });
  // Separated storage keeps the commits of a server that is gone.
  const isOnDisks = recording.observed.instances.every(({ server }) => !server.storage.isSeparated);
  const readers = [...scenario.logical.values()].flatMap(({ subscribers }) => subscribers);
  return (metric) => {
    const { concern, scope, subject, prefix, quantity } = metric;
    const commits = (outcome) => result.metrics[`${prefix}commits.${outcome}`];
    if (concern === 'loss')
      return isAllDown && isOnDisks && commits('acknowledged') > commits('lost');
    if (concern === 'lag' && scope === 'servers') return !running.includes(subject);
    if (concern === 'lag' && scope === 'component')
      return isWritten && readers.length > 0 && !readers.some((name) => running.includes(name));
    if (concern === 'lag') return isWritten && running.length < 2;
    const isOfClients = concern !== 'waits' && !quantity.startsWith('outage.unwritable');
    return isOfClients && scope !== 'transactions' ? isUnserved(metric) : isAllDown;
  };
}

/** Returns the invariants about progress that must not pass without naming an exemption. */
function brokenInvariants({ recording }, isHarmed) {
  const standbys = recording.observed.instances.length - new Set(recording.observed.clusterOf).size;
  const hasStandby = recording.running().some(({ state }) => state === 'hot standby');
  const writes = { concern: 'downtime', scope: 'all', quantity: '', operation: 'write' };
  return [
    ...(isHarmed(writes) ? ['eventuallyWritable'] : []),
    ...(standbys > 0 && !hasStandby ? ['boundedLag'] : []),
  ];
}

/**
 * `tally.covered` gets the definition of each metric, and each invariant, that was put to the test.
 */
export function brokenSubject(calm, choices, tally) {
  const healthy = tried(withFaults(calm, [], END)).result;
  const limits = generousLimits(healthy).filter(({ text }) => judged(text, healthy).holds);
  return targetsOf(calm, choices).flatMap((targets) => {
    const fault = { at: `${STOP}s`, [oneOf(choices, ['crash', 'pause', 'power_off'])]: targets };
    const run = targets.length > 0 ? withFaults(calm, [fault], END) : null;
    const broken = run && tried(run);
    if (!broken) return [];
    const isHarmed = harmIn(run, broken);
    const due = limits.filter(({ metric }) => isHarmed(metric));
    const invariants = brokenInvariants(broken, isHarmed);
    for (const each of [...due.map(({ metric }) => metric.definition.name), ...invariants])
      tally.covered.add(each);
    const passed = [
      ...due.filter(({ text }) => judged(text, broken.result).holds).map(({ text }) => text),
      ...invariants.filter((name) => invariantOf(broken.result, name).verdict === 'held'),
    ];
    if (passed.length === 0) return [];
    const some = `${passed.length} checks, such as ${passed.slice(0, 3).join(', ')}`;
    return `after ${JSON.stringify(fault)}, the run passes ${some}`;
  });
}
