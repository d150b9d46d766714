/** An application that waits for notifications must get them from the new primary too. */
import { describe, test } from 'vitest';
import { program, RESTART, replacement, tested } from './command.ts';

const LISTENER = program('listener.mjs');
const NO_TIMEOUT = replacement('power_off', 'tcp_user_timeout=0s');
const NO_KEEPALIVE = replacement('power_off', 'tcp_user_timeout=2s');
const IDLE_ONLY = replacement('power_off', 'keepalives_idle=2s');
const IDLE_AND_ON = replacement(
  'power_off',
  'connect={hosts: [dns.db], keepalives: 1, keepalives_idle: 2}',
);

describe.concurrent('a listener', () => {
  test.for([
    ['fails on a dead host', NO_TIMEOUT, [], 1, 'still listened'],
    ['fails on a hung primary', replacement('pause'), [], 1, 'still listened'],
    ['is undecided without declared keepalive', NO_KEEPALIVE, [], 3, 'keepalives_idle'],
    ['is undecided with the idle time alone', IDLE_ONLY, [], 3, 'keepalives_interval'],
    ['is undecided if keepalive is also turned on', IDLE_AND_ON, [], 3, 'keepalives_interval'],
    ['is undecided after a restart', [RESTART], [], 3, 'listened on jobs'],
    ['is undecided if it only reconnects', NO_TIMEOUT, ['heartbeat'], 3, 'listened on jobs'],
    ['is not failed for a channel of one request', [RESTART], ['brief', 'again'], 3, 'on done_'],
    ['passes if it listens again', NO_TIMEOUT, ['heartbeat', 'again'], 0, ''],
  ])('%s', async ([, set, flags, expected, reason], { expect }) => {
    const { status, checks } = await tested('single', set, [...LISTENER, ...flags]);
    expect([status, checks[0].reason ?? '']).toEqual([expected, expect.stringContaining(reason)]);
  });
});
