/** `node test/serve/verdicts/record.ts` records the events of each program on real servers. */
import { writeFileSync } from 'node:fs';
import { toSeconds } from '../../../src/kernel/time.ts';
import { testApplication } from '../../../src/serve/application.ts';
import { Cluster } from '../../../src/serve/cluster.ts';
import { loadSubject } from '../../../src/serve/subject.ts';
import { fileOf, RECORDINGS } from './recordings.ts';

const seconds = (time) => (time === null ? null : Number(toSeconds(time).toFixed(3)));

/** Returns the list to which the calls of the cluster's account are added, for `replay.ts`. */
function observe(cluster) {
  const { account, members } = cluster;
  const [events, ids, states] = [[], new Map(), new Map()];
  const add = (...event) => events.push([seconds(cluster.now), ...event]);
  const noteState = (kind, subject, state) => {
    const known = states.get(subject) ?? {};
    const changes = Object.entries(state).filter(([key, value]) => known[key] !== value);
    if (changes.length > 0)
      add(kind, subject, kind === 'server' ? state : Object.fromEntries(changes));
    states.set(subject, state);
  };
  const noteStates = () => {
    for (const { name, role, hasBeenPrimary, twin } of members.all)
      noteState('server', name, { role, hasBeenPrimary, host: twin.server.host.state });
    for (const connection of account.connections) {
      const { member, waitingSince, isBroken, isConnected, isPeerSilent, isServerStopped } =
        connection;
      noteState('connection', ids.get(connection), {
        ...{ member: member?.name ?? null, waitingSince: seconds(waitingSince) },
        ...{ isBroken, isConnected, isPeerSilent, isServerStopped },
      });
    }
  };

  const calls = {
    opened: (connection) => [ids.set(connection, ids.size + 1).size],
    closed: (connection, hasGivenUp) => [ids.get(connection), hasGivenUp],
    received(connection, { channels, commits, lsn, ...meaning }) {
      const kept = Object.entries({ ...meaning, channels: channels && [...channels] });
      const details = Object.fromEntries(kept.filter(([, value]) => value && value.length !== 0));
      return [
        ids.get(connection),
        { ...details, ...(commits.length && { commits: commits.map(({ xid }) => ({ xid })) }) },
      ];
    },
    failed: (error) => [null, error],
    sample: (serving) => [serving?.name ?? null],
  };
  let isInCall = false;
  for (const [kind, describe] of Object.entries(calls)) {
    const call = account[kind].bind(account);
    account[kind] = (...given) => {
      if (isInCall) return call(...given);
      noteStates();
      add(kind, ...describe(...given));
      isInCall = true;
      call(...given);
      isInCall = false;
    };
  }
  return events;
}

async function record({ name, set, command }) {
  const cluster = new Cluster(await loadSubject('single', { set }), { wait: 7 });
  const events = observe(cluster);
  let lines = [];
  const finish = cluster.finish.bind(cluster);
  cluster.finish = (...given) => {
    const { account, now, calmSince, disturbedUntil, patience, ...rest } = cluster.evidence(
      ...given,
    );
    const times = Object.entries({ now, calmSince, disturbedUntil, patience });
    const end = {
      ...rest,
      ...Object.fromEntries(times.map(([key, time]) => [key, seconds(time)])),
    };
    lines = [end, [seconds(account.firstFaultAt), 'fault'], ...events];
    return finish(...given);
  };

  await cluster.start();
  await testApplication(cluster, command, { output: 2, interrupted: new AbortController().signal });
  await cluster.close();
  writeFileSync(fileOf(name), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
}

const chosen = process.argv.slice(2);
await Promise.all(
  RECORDINGS.filter(({ name }) => chosen.length === 0 || chosen.includes(name)).map(record),
);
