import { beforeAll, describe, expect, test } from 'vitest';
import { sourcesIn } from '../../src/cli/drill/sources.ts';
import { reasonIn } from '../../src/import/read-files.ts';
import { ImportError } from '../../src/import/reader.ts';
import { type Drill, drill, loadScenario } from '../../src/index.ts';
import { renderDrill } from '../../src/report/drill/text.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { assumptionsOf } from '../../src/run/assumptions.ts';
import { PASTED } from '../../src/scenario/document/pasted.ts';
import { clusterFacts } from '../../src/studies/drill/cluster.ts';
import { mainFindings, ranked } from '../../src/studies/drill/ranking.ts';
import { withOrderedRemedies } from '../../src/studies/drill/remedy-order.ts';
import { withUnread } from '../../src/studies/drill/unread.ts';
import { importTexts } from '../import/harness.ts';
import { failingSimulator } from '../studies/drill-stub.ts';

const WORKLOAD = 'workload: {clients: {app: {count: 2, rate: 5/s, run: simple-update}}}';
const PAIR = 'servers: {one: {}, two: {standby_of: one}}';
const WRITERS = new Map(['write', 'simple-update'].map((name) => [name, { writes: true }]));
const runOf = (text) => loadScenario(`duration: 5s\n${text}\n${WORKLOAD}`).runs[0];
const factsOf = (run, sourcesOf?) => clusterFacts(run, WRITERS, assumptionsOf(run), sourcesOf);

test.each([
  [PAIR, /standby two, on 2 hosts.*Directly to one.*disk only.*no HA manager.*Unknown/],
  [`${PAIR}\npostgresql: {synchronous_standby_names: two}`, /wait for a standby\./],
  [`${PAIR}\npatroni: {synchronous_mode: on}`, /a standby, unless.*Automatic, by Patroni/],
  [`${PAIR}\npatroni: {synchronous_mode: on}\npostgresql: {synchronous_commit: off}`, /nothing/],
  [`${PAIR}\npatroni: {pause: true}`, /None, since Patroni is paused/],
  [`${PAIR}\npg_auto_failover: {}`, /wait for a standby/],
  [`${PAIR}\nrepmgr: {}\nbackup: {repository: local}`, /Manual.*own hosts/],
  ['design: patroni', /haproxy.primary.* to the current primary.*disk only.*3 etcd members/],
  [`${PAIR}\npatroni: {}\nkubernetes: {}`, /by Patroni, through the Kubernetes API/],
  ['design: rds-multi-az', /mirror.*Automatic/],
  ['design: aurora', /storage of Aurora/],
])('the cluster of %j is stated', (text, expected) => {
  expect(
    factsOf(runOf(text))
      .map((each) => each.text)
      .join('. '),
  ).toMatch(expected);
});

test('an HAProxy without a check of the role is not said to follow the primary', () => {
  const clients = WORKLOAD.replace('count', 'connect: haproxy.primary, count');
  const [run] = loadScenario(`duration: 5s\n${PAIR}\nhaproxy: {backup: two}\n${clients}`).runs;
  expect(factsOf(run)[1].text).toBe('Through haproxy.primary to one and two, in any role');
});

describe('the grounds of a fact', () => {
  const member = (name) => `scope: s\nname: ${name}\netcd3: {host: 'dcs:2379'}\n`;
  const MEMBERS = { 'f/a/p.yml': member('a'), 'f/b/p.yml': member('b') };
  const SHOWN = { 'f/shown.yml': 'ttl: 40\nloop_wait: 5\nsynchronous_mode: true\n' };
  const proxy = (...roles) => ({
    'f/haproxy.cfg': roles
      .map((role) => `listen ${role}\n option httpchk /${role}\n server a a:5432 check port 8008\n`)
      .join(''),
  });
  const OFF = { 'f/postgresql.conf': 'synchronous_commit = off\n' };

  test.each([
    ['servers', SHOWN, [], { sources: ['a/p.yml', 'b/p.yml'] }],
    ['writes', {}, [], { sources: [], basis: 'assumed' }],
    ['durability', {}, [], { sources: [], basis: 'default' }],
    ['durability', SHOWN, [], { sources: ['shown.yml'], basis: 'stated' }],
    ['durability', { ...SHOWN, ...OFF }, [], { sources: ['postgresql.conf'] }],
    ['durability', OFF, ['postgresql.synchronous_commit=off'], { sources: ['--set'] }],
    ['reads', proxy('primary', 'replica'), [], { text: expect.stringContaining('not drilled') }],
    ['reads', proxy('primary'), [], { text: expect.not.stringContaining('replica') }],
    ['backups', {}, [], { sources: [], basis: 'assumed' }],
  ])('%s, case %#', async (topic, files, set, expected) => {
    const imported = await importTexts({ ...MEMBERS, ...files });
    const facts = factsOf(loadScenario(imported.scenario).runs[0], sourcesIn('f', imported, set));
    expect(facts.find((each) => each.topic === topic)).toMatchObject(expected);
  });
});

describe('the short report', () => {
  const CLOSING = 'Read 3 files.\nTo edit the scenario, import it.\n\nwrote 7 scenarios\n';
  const STANDBYS = [...'abcdef'].map(
    (n) => `billing-production-${n}: {standby_of: billing-production}`,
  );
  const CLUSTERS = [
    'servers: {one: {}}',
    PAIR,
    'design: patroni',
    `servers: {billing-production: {}, ${STANDBYS.join(', ')}}`,
  ];
  const results: Drill[] = [];
  beforeAll(async () => {
    const simulator = failingSimulator(() => ({ restart: 20, isAsynchronous: true }));
    for (const text of CLUSTERS)
      results.push(await drill(runOf(text), simulator, { moments: 1, remedies: false }));
  });

  test('a failure that breaks a requirement stays first when that is undecided', () => {
    const { id } = ranked(results[2])[5];
    const verdict = withUnread(
      { text: '', verdict: 'failed', brokenBy: [id], reason: null },
      { text: '', needs: 'drill', objective: 'rpo', failures: 'single', seconds: 0 },
      [{ name: 'a', what: '', fix: '', affects: ['loss'] }],
    );
    expect(verdict.verdict).toBe('undecided');
    expect(ranked({ ...results[2], requirements: [verdict] })[0].id).toBe(id);
  });

  /** Gives a result drawn requirements, warnings and files, and a remedy for each failure. */
  function drawn(seed: number): Drill {
    let state = seed * 7919;
    const below = (limit) => {
      state = (state * 48271) % 2147483647;
      return state % limit;
    };
    const some = (most, make) => Array.from({ length: below(most + 1) }, (_, i) => make(i));
    const words = (most) => `the ${'word '.repeat(below(most))}end`;
    const result = results[seed % results.length];
    const harmful = result.failures.filter(({ isHarmless }) => !isHarmless);
    const codedWarnings = some(30, () => ({
      code: ['left-out', 'undecided'][below(2)],
      text: words(90),
    }));
    const remedies = harmful.map((row) => ({
      title: `fixing <${row.title}>`,
      causes: [],
      changes: {},
      steps: [
        { text: words(30), lines: [...some(15, (i) => `key${i}: on`), `last: <${row.title}>`] },
      ],
      better: [{ aspect: ['loss', 'split brain', 'writes'][below(3)], before: row, after: row }],
      worse: [],
      year: null,
      monthly: 0,
    }));
    const requirements = some(9, (i) => {
      const verdict = ['held', 'undecided', 'failed'][below(3)];
      const brokenBy = verdict === 'failed' ? [harmful[below(harmful.length)].id] : [];
      return { text: `rto ${i}s`, verdict, brokenBy, reason: words(80) };
    });
    const cluster = result.cluster.map((fact) => ({
      ...fact,
      sources: some(9, (i) => `deploy/production/node${i}/patroni.yml`),
    }));
    const warnings = codedWarnings.map(({ text }) => text);
    return withOrderedRemedies({
      ...result,
      cluster,
      remedies,
      requirements,
      warnings,
      codedWarnings,
    });
  }

  test('has the cluster, the worst finding and its whole remedy within 60 lines', () => {
    for (let seed = 1; seed <= 100; seed++) {
      const text = renderDrill(drawn(seed), plainStyle(100), false, CLOSING);
      const lines = text.trimEnd().split('\n');
      expect(lines.length, text).toBeLessThanOrEqual(60);
      expect(lines.filter(({ length }) => length > 100)).toEqual([]);
      const [, cluster, findings, remedies] = text.split('\n\n');
      expect(cluster).toMatch(/Servers.*Writes.*Reads.*Durability.*Failover.*Backups/s);
      expect(cluster.split('warning: the').length - 1).toBeLessThanOrEqual(4);
      const [, worst] = /first (.+?) \(/.exec(findings.replace(/\s+/g, ' '));
      expect(/<(.+?)>/.exec(remedies.replace(/\s+/g, ' '))[1], text).toBe(worst);
      expect(remedies, text).toContain(`last: <${worst}>`);
    }
  });

  test('never drops one of the first three findings for the steps of a remedy', () => {
    const result = { ...drawn(2), requirements: [], warnings: [], codedWarnings: [] };
    for (let length = 1; length < 40; length += 3) {
      const steps = [{ ...result.remedies[0].steps[0], lines: Array(length).fill('key: on') }];
      const remedies = result.remedies.map((each) => ({ ...each, steps }));
      const text = renderDrill({ ...result, remedies }, plainStyle(1000));
      for (const { row } of mainFindings(result).slice(0, 3))
        expect(text).toContain(`\n  ${row.title} (`);
    }
  });

  test('has the steps for each failed requirement, and a split brain', () => {
    const base = drawn(2);
    const single = ranked(base).filter((row) => row.scope === 'single' && row.writes?.worst);
    const before = { ...single[0], canLoseCommits: true };
    const remedy = (name, aspect, change) => ({
      ...base.remedies[0],
      steps: [{ text: 'Set:', lines: Array(25).fill(`step of ${name}`) }],
      better: [{ aspect, before, after: { ...before, ...change } }],
    });
    const remedies = [
      ...['rto', 'b', 'c', 'd'].map((name) => remedy(name, 'writes', { writes: { typical: 0 } })),
      remedy('rpo', 'loss', { lossShare: 0, canLoseCommits: false }),
    ];
    const failed = { text: 'limit', verdict: 'failed', brokenBy: [before.id], reason: null };
    const requirements = ['downtime', 'loss'].map((exceeds) => ({ ...failed, exceeds }));
    const failures = base.failures.map((row) =>
      row === single.at(-1) ? { ...row, hasSplitBrain: true, explanation: 'Both write.' } : row,
    );
    const text = renderDrill({ ...base, failures, remedies, requirements }, plainStyle(100));
    expect(text).toMatch(/Both\s+write.*\nRemedies\n.*step of rto.*step of rpo/s);
  });

  test('leaves nothing out of the full report', () => {
    const result = drawn(2);
    const text = renderDrill(result, plainStyle(100), true).replace(/\s+/g, ' ');
    const steps = result.remedies.flatMap(({ steps }) => steps[0].lines);
    const requirements = result.requirements.map((each) => each.text);
    for (const each of [...result.warnings, ...steps, ...requirements])
      expect(text).toContain(each);
  });

  test('gives an equal downtime once, and one commit in the singular', () => {
    const result = { ...results[0], yearWithTimeouts: results[0].year, commitRate: 1 };
    const text = renderDrill(result, plainStyle(1000), true);
    expect(text).not.toContain('without client timeouts');
    expect(text).toContain(' 1 commit/s');
  });
});

test('a Single-AZ instance is offered Multi-AZ for the loss of its zone', async () => {
  const simulator = failingSimulator(() => ({ failover: 70 }));
  const { remedies } = await drill(runOf('design: rds'), simulator, { only: ['zone'], moments: 1 });
  expect(remedies[0].title).toContain('rds-multi-az');
});

test('the reason for skipping a file with tabs can follow its name', () => {
  expect(reasonIn(new ImportError('a.yml', PASTED.tab))).toMatch(/^is not valid YAML: tabs are/);
});
