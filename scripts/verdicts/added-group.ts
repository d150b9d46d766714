/** The law of the added group: a healthy heartbeat hides no downtime and no lack of progress. */
import { runOf } from '../fuzz/draw-case.ts';
import { firstParagraph } from './first-paragraph.ts';
import { invariantOf, judged, tried } from './trial.ts';

/** The heartbeat has a server of its own, so that the faults leave it healthy. */
function withHeartbeat(file) {
  const heartbeat = {
    count: 1,
    every: '500ms',
    run: { 'simple-update': 1, 'select-only': 1 },
    connect: 'zz-spare',
  };
  return {
    ...file,
    servers: { ...file.servers, 'zz-spare': {} },
    workload: { ...file.workload, clients: { ...file.workload.clients, zz: heartbeat } },
  };
}

/** `file` is a cluster without an HA manager, whose clients name their server. */
export function addedGroup(file, tally) {
  const before = tried(runOf(file)).result;
  const extended = runOf(withHeartbeat(file));
  const after = tried(extended).result;
  const limits = ['read', 'write'].flatMap((operation) =>
    [1, 2, 4, 8, 16].map((limit) => `outage.${operation} < ${limit}s`),
  );
  const failed = limits.filter((text) => {
    const { holds, undecided } = judged(text, before);
    return !holds && !undecided;
  });
  tally.hiddenChecks += failed.length;
  const [was, is] = [before, after].map((each) => invariantOf(each, 'eventuallyWritable').verdict);
  const passed = [
    ...failed.filter((text) => judged(text, after).holds),
    ...(was === 'broken' && is === 'held' ? ['eventuallyWritable'] : []),
  ];
  return [
    ...(passed.length > 0 ? [`with a heartbeat, the run passes ${passed.join(', ')}`] : []),
    ...firstParagraph(extended, { result: after }, tally),
  ];
}

/** Draws an application that a fault stops, for a while or for good. */
export function drawOutage(choices) {
  const pick = (all) => all[choices.integer(0, all.length - 1)];
  const app = {
    count: choices.integer(1, 5),
    run: pick(['simple-update', { 'simple-update': 1, 'select-only': 3 }]),
    connect: 'a',
    ...pick([{ rate: '5/s' }, { think: '500ms' }, { every: '1s' }]),
    ...pick([{}, { deadline: '2s' }, { pool: { preset: 'hikaricp' } }, { socket_timeout: '3s' }]),
  };
  const fault = {
    at: `${choices.integer(2, 8)}s`,
    [pick(['crash', 'pause', 'power_off'])]: pick(['a', 'b']),
    ...pick([{}, { for: `${choices.integer(3, 20)}s` }]),
  };
  return {
    duration: '60s',
    servers: { a: { postgresql: { synchronous_standby_names: 'b' } }, b: { standby_of: 'a' } },
    workload: { clients: { app } },
    faults: [fault],
  };
}
