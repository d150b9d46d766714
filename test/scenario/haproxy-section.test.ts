import { expect, test } from 'vitest';
import { load, minimal, problems, warnings } from './support.ts';

const S = 1_000_000_000;

test('HAProxy’s defaults are its own: no shutdown of sessions on mark-down', () => {
  expect(load(minimal('haproxy: {}')).scenario.haproxy!.settings).toMatchObject({
    inter: 2 * S,
    fall: 3,
    rise: 2,
    fastinter: null,
    'timeout check': null,
    'on-marked-down': 'none',
  });
  expect(problems(minimal('haproxy: {on-marked-down: shutdown-session}')).join()).toContain(
    'did you mean shutdown-sessions?',
  );
});

test('times are written as in haproxy.cfg, where m is a minute', () => {
  const { settings } = load(minimal('haproxy: {timeout client: 30m, inter: 3000}')).scenario
    .haproxy!;
  expect(settings).toMatchObject({ 'timeout client': 1800 * S, inter: 3 * S });
});

test('default-server and the defaults section apply unless haproxy overrides them', () => {
  const settingsOf = (text: string) =>
    load(minimal(`haproxy: {${text}}`)).scenario.haproxy!.settings;
  const line = 'default-server: check inter 5s fall 2 on-marked-down shutdown-sessions';
  const defaults = 'defaults: {retries: 1, timeout client: 30m, maxconn: 50}';
  expect(settingsOf(`${line}, ${defaults}, fall: 4`)).toMatchObject({
    ...{ inter: 5 * S, fall: 4, 'on-marked-down': 'shutdown-sessions' },
    ...{ retries: 1, 'timeout client': 1800 * S, maxconn: null, frontend: { maxconn: 50 } },
  });
  expect(settingsOf('global: {nbthread: 4, spread-checks: 5}')['spread-checks']).toBe(5);
  const wrong = (words: string) => problems(minimal(`haproxy: {default-server: ${words}}`)).join();
  expect(wrong('intr 5s')).toContain('did you mean inter?');
  expect(wrong('fall often')).toContain('fall has an invalid value');
});

test('HAProxy has backup servers where the file names them', () => {
  const two = (settings: string) =>
    minimal(`haproxy: {${settings}}`, '{pg1: {}, pg2: {standby_of: pg1}}');
  expect(load(two('backup: pg2')).scenario.haproxy!.backups).toEqual(['pg2']);
  expect(problems(two('backup: pg3')).join()).toContain('did you mean');
  expect(load(two('weight: {pg2: 0}')).scenario.haproxy!.weights).toEqual(new Map([['pg2', 0]]));
  expect(warnings(two('on-marked-up: shutdown-backup-sessions')).join()).toContain('lists none');
});

test('HAProxy’s stick table is written as in haproxy.cfg', () => {
  const table = 'stick-table: type ip size 1 expire 30m';
  expect(
    load(minimal(`haproxy: {${table}, stick on: dst}`)).scenario.haproxy!.settings.stick,
  ).toEqual({ on: 'dst', table: { size: 1, expire: 1800 * S, nopurge: false } });
  expect(problems(minimal(`haproxy: {${table}}`)).join()).toContain(
    'set both `stick-table` and `stick on`',
  );
  expect(problems(minimal('haproxy: {stick-table: type ip, stick on: dst}')).join()).toContain(
    'haproxy.stick-table: needs a size',
  );
});

test('agents reply in HAProxy’s syntax, and faults can change the reply', () => {
  const fault = (says: string) => `faults: [{at: 1s, agent_check: {target: pg1, says: ${says}}}]`;
  const asked = 'haproxy: {agent-check: up ready idle%}';
  expect(load(minimal(`${asked}\n${fault('drain')}`)).scenario.faults[0]).toMatchObject({
    ...{ kind: 'agent_check', server: 'pg1', says: 'drain' },
  });
  for (const says of ['up ready idle%', '50%'])
    expect(warnings(minimal(`haproxy: {agent-check: '${says}'}`)).join()).toContain(
      'of its weight of 1 rounds to 0',
    );
  expect(problems(minimal(`${asked}\n${fault('drian')}`)).join()).toContain('did you mean drain?');
  expect(problems(minimal(`haproxy: {}\n${fault('drain')}`)).join()).toContain(
    'needs HAProxy agent checks',
  );
});
