/** The runs whose events are stored. The oracle is each program's known mistake. */
import { program, RESTART, replacement } from '../command.ts';

const WRITER = [...program('writer.mjs'), 'slow'];
const LISTENER = program('listener.mjs');
const NO_TIMEOUT = replacement('power_off', 'tcp_user_timeout=0s');

export const RECORDINGS = [
  { name: 'correct', set: [RESTART], command: WRITER, verdict: 'held' },
  {
    name: 'unhandled-error',
    set: [RESTART],
    command: [...WRITER, 'unhandled'],
    verdict: 'failed',
    cause: 'application-unhandled-error',
  },
  {
    name: 'no-reconnect',
    set: [RESTART],
    command: [...WRITER, 'once'],
    verdict: 'failed',
    cause: 'application-no-reconnect',
  },
  {
    name: 'no-timeout',
    set: NO_TIMEOUT,
    command: [...WRITER, 'patient'],
    verdict: 'failed',
    cause: 'client-no-timeouts',
  },
  {
    name: 'undeclared-timeout',
    set: replacement('power_off'),
    command: [...WRITER, 'patient'],
    verdict: 'inconclusive',
  },
  {
    name: 'deaf-listener',
    set: NO_TIMEOUT,
    command: LISTENER,
    verdict: 'failed',
    cause: 'application-stopped-listening',
  },
  { name: 'dropped-channel', set: [RESTART], command: LISTENER, verdict: 'inconclusive' },
];

export const fileOf = (name) => new URL(`recorded/${name}.jsonl`, import.meta.url);
