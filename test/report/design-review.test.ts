import { expect, test } from 'vitest';
import { answerText } from '../../src/report/designs/answer.ts';
import { mergeItems } from '../../src/report/designs/bill-parts.ts';
import { renderComparisonHtml } from '../../src/report/designs/page.ts';
import { reviewRows } from '../../src/report/designs/review.ts';
import { renderComparison } from '../../src/report/designs/terminal/text.ts';
import { recoveryRows } from '../../src/report/designs/written/recovery.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { comparison, design, verdictOnToday } from './design-fixtures.ts';

const upTo = (worst) => (worst === null ? null : { least: 0, typical: worst / 2, worst });
const row = (loss, method, down, lost, canLoseCommits = lost !== 0) => ({
  ...{ loss, method, downtime: upTo(down), lostSeconds: upTo(lost), canLoseCommits },
  ...{
    basis: { downtime: 'simulated', lostSeconds: 'simulated' },
    published: [],
    needsPerson: method === 'restore',
    carriesPeak: down === null ? null : true,
    cpuUtilization: 0.4,
  },
});
const review = [
  row('host', 'failover', 60, 0),
  row('zone', 'failover', 90, 0, true),
  row('region', 'none', null, null),
  row('replica', 'unaffected', 0, 0),
  row('mistake', 'restore', 3600, 300),
];
const best = design('rds-multi-az+remote-replica', 'meets', { review });
const rejected = design('rejected', 'misses', { review }, { reason: 'misses it' });
const found = comparison([best, rejected], {
  requiredSurvival: { loss: 'zone', rto: 150, rpo: 60 },
});

test.each([
  ['host', 60, 0, []],
  ['zone', 60, 1, ['✗ 90 s']],
  ['zone', null, 0, ['✗ under 1 s']],
  ['region', null, null, ['✗ impossible']],
])('surviving a %s with RTO %s and RPO %s marks %j', (loss, rto, rpo, marked) => {
  const cells = reviewRows(best, { loss, rto, rpo }).flat();
  expect(cells.filter((cell) => cell.includes('✗'))).toEqual(marked);
});

test.each([80, 100])('in %i columns the review and the tables of the designs agree', (width) => {
  const [, , main, ofZone, , table] = renderComparison(found, plainStyle(width)).split('\n\n');
  expect(table).toMatch(/a host is lost +failover +60 s +none +no +yes/);
  expect(table).toContain('RTO 150 s and RPO 1 min');
  expect(ofZone).toMatch(/if a zone is lost.*\n.*remote-replica +failover +90 s/);
  expect(main).toMatch(/remote-replica .* 60 s +none\n/);
  expect(
    renderComparison(found, plainStyle(width), true).match(/ {2}a zone is lost/g),
  ).toHaveLength(2);
});

test('the page names the limits, and folds a rejected design', () => {
  const [open, folded] = renderComparisonHtml(found, new Map(), { version: '1' }).split(
    '<details>',
  );
  expect(open).toMatch(/\(RTO\)<\/dt><dd>150 s.*\(RPO\)<\/dt><dd>1 min/);
  expect(open).not.toContain('scope="row">rejected');
  expect(folded).toContain('scope="row">rejected');
});

test('the page is a memo, in which the question comes first', () => {
  const limit = { resource: 'CPU', server: 'pg1', load: 900, days: 200 };
  const firstLimit = { ...limit, utilization: 0.4, margin: limit };
  const designs = [design('a', 'meets', { review, firstLimit }), design('b', 'meets', { review })];
  const assumed = [{ code: 'load', key: 'load', value: '9/s' }];
  const page = renderComparisonHtml(comparison(designs, { assumed }), new Map(), { version: '1' });
  expect([...page.matchAll(/<h2>(.*?)<\/h2>/g)].slice(0, 7).map(([, title]) => title)).toEqual([
    ...['The question', 'The recommendation', 'What it buys', 'Worst-case recovery of a'],
    ...['What runs out first', 'Monthly bill of a', 'Assumptions'],
  ]);
  expect(page).toMatch(/id="changes".*<code>b<\/code> costs about the same.*id="recovery"/s);
  expect(page).toMatch(/id="limits".*CPU of pg1.*id="bill"/s);
});

test('the page gives the worst value, the typical one, the basis and the state afterwards', () => {
  const host = {
    ...row('host', 'failover', 120, 60.2),
    basis: { downtime: 'vendor', lostSeconds: 'assumed' },
    published: [{ figure: 'downtime', seconds: 120, source: 'a guide' }],
    carriesPeak: false,
    afterwards: { basis: 'simulated', miss: 'it is slow', p99: 0.08, lacks: ['failover'] },
  };
  const one = comparison([design('one', 'meets', { review: [host], cpuUtilization: 0.51 })]);
  const page = renderComparisonHtml(one, new Map(), { version: '1' }).replace(/(<.*?>|\s)+/g, ' ');

  expect(page).toContain('120 s 60 s vendor’s 61 s 30 s assumed no no, p99 80 ms');
  expect(page).toMatch(
    /host, it is slow.* no further automatic failover until the repair.*\(a guide\)/,
  );
  expect(page).not.toContain('at most 50%');
});

test('a bill joins only the items with the same price', () => {
  const item = (subject, price) => ({
    subject,
    item: 'm',
    unitPrice: price,
    quantity: 1,
    monthly: price,
  });
  expect(mergeItems([item('a', 5), item('b', 7), item('c', 5)])).toMatchObject([
    { quantity: 2, monthly: 10 },
    item('b', 7),
  ]);
});

const summaryOf = (designs, more) =>
  renderComparison(comparison(designs, more), plainStyle(100)).replaceAll(/\s+/g, ' ');

test('a rival’s failover between regions needs a script', () => {
  const figures = { monthly: 200, review: [review[0], row('region', 'failover', 60, 1)] };
  expect(summaryOf([best, design('global', 'meets', figures)])).toMatch(/`global`: .* a script/);
});

test.each([true, undefined])('limits on disasters (%s) name a missing copy', (limitsDisasters) => {
  expect(summaryOf([best], { limitsDisasters }).includes('no copy in a second region')).toBe(
    limitsDisasters === true,
  );
});

test('a refusal of no loss with the region names the remedy', () => {
  const requiredSurvival = { loss: 'region', rto: null, rpo: 0 };
  const text = summaryOf([rejected, { ...rejected, name: 'b' }], { requiredSurvival });
  expect(text).toContain('Only synchronous replication between regions');
  expect(text).toContain('Each of `rejected` and `b` misses it');
});

test.each([
  [{ zone_traffic: 15, backups: 15 }, true],
  [{ io_requests: 30 }, true],
  [{ io_requests: 20, storage: 30 }, false],
])('of a rival’s $100, %j is a large assumption: %s', (charges, isNamed) => {
  const bill = Object.entries(charges).map(([category, monthly]) => ({ category, monthly }));
  const text = summaryOf([best, design('rival', 'meets', { bill })]);
  expect(/Assumed .* 30% of the bill for `rival`; change that with --/.test(text)).toBe(isNamed);
});

test('a design that is slow after a lost host yields to another, or the opening says so', () => {
  const afterwards = { basis: 'simulated', miss: 'it is slow', p99: 0.065, lacks: [] };
  const frail = design('frail', 'meets', {
    monthly: 95,
    review: [{ ...review[0], carriesPeak: false, afterwards }],
  });

  expect(summaryOf([frail])).toContain(
    'However, it does not carry the peak after a lost host (p99 65 ms)',
  );
  expect(summaryOf([frail, best])).toMatch(
    /choose `rds-multi-az.* carries the peak after a lost host/,
  );
});

test.each([
  [10, '100 GiB', 'so keep it'],
  [90, '900 GiB', 'Its price includes storage of 900 GiB instead of 100 GiB'],
])('today’s machine with $%i for %s: %s', (monthly, disk, expected) => {
  const storage = { disk: '100 GiB', monthly: 10 };
  const today = { design: 'rds', machine: 'm', monthly: 100, cpu: 0.4, storage };
  const todaysVerdict = verdictOnToday();
  const figures = { monthly: 90 + monthly, disk, bill: [{ category: 'storage', monthly }] };

  expect(
    answerText(comparison([design('rds', 'meets', figures)], { today, todaysVerdict })),
  ).toContain(expected);
});

test('the page keeps the finding of a warning, without its flags', () => {
  const text = 'the figures leave out --set ttl; to simulate them, name it in --designs';
  const warned = comparison([best], {
    warnings: [text],
    codedWarnings: [{ code: 'inexact-estimate', text }],
    warningDetails: [{ code: 'inexact-estimate', text }],
  });

  expect(renderComparisonHtml(warned, new Map(), { version: '1' })).toContain(
    '<li>the figures leave out the “set” option ttl.</li>',
  );
});

test('a restore without a machine says so, and how soon the RTO needs one', () => {
  const host = { ...row('host', 'restore', 3000, 60), needsSpare: true };
  const requiredSurvival = { loss: 'host', rto: 3600, rpo: null };

  expect(summaryOf([design('lone', 'meets', { review: [host] })], { requiredSurvival })).toMatch(
    /RTO holds only if a spare .* within 10 min.* 50 min\+ .* starts once a spare machine is ready/,
  );
});

test('neither an added part nor a rounded memory size is misnamed', () => {
  const today = { design: 'rds', machine: 'm', monthly: 50, memoryBytes: 15e9 };
  const todaysVerdict = { objection: null, meetsRequirements: false, cpu: 0.4 };
  const extended = design('rds+remote-backup', 'meets', { memoryBytes: 16e9 });
  const asked = comparison([extended, rejected], { today, todaysVerdict });
  const text = answerText({
    ...asked,
    recommendation: { ...asked.recommendation, keeps: 'design' },
  });

  expect(text).toContain('The choice builds on today’s design');
  expect(text).not.toContain('of memory');
});

test.each([0, 18, 22, 26])('beside %i cautions, the guessed load and size stay', (length) => {
  const cautions = Array.from({ length }, (_, i) => `Caution ${i} is${' long'.repeat(10)}.`);
  const assumed = ['workload-kind', 'load', 'data-size'].map((code) => ({
    code,
    key: code,
    value: '9/s',
  }));
  const weights = [{ weight: 'heavy', cpuSeconds: 1, example: '', machine: 'm', monthly: 777 }];
  const text = summaryOf([{ ...best, cautions }], { assumed, weights });

  expect(text).toMatch(/9\/s is a guess.*assumed to take 50GB/);
  expect(text.includes('$777')).toBe(text.includes('--cpu-time'));
});

test('the summary says what a cheaper named design gives up', () => {
  const figures = { monthly: 50, review: [row('host', 'restore', 600, 300)] };
  const text = summaryOf([best, design('lone', 'meets', figures)]);
  expect(text).toMatch(/`lone` costs \$50 a month less .* lost data rises from none to 5 min/);
  expect(text).toContain('`lone` costs less, but has no automatic failover');
});

test('with an RPO of 0, the answer says when commits go on without a synchronous copy', () => {
  const textOf = (rpo, method) => {
    const lost = { ...row('replica', method, 40, 0), afterwards: { lacks: ['synchronous'] } };
    const rows = [review[0], { ...lost, needsPerson: method === 'repair' }];
    const pair = design('pair', 'meets', { review: rows, isSelfManaged: true });
    return answerText(comparison([pair], { requiredSurvival: { loss: 'zone', rto: null, rpo } }));
  };
  expect(textOf(0, 'failover')).toMatch(/no synchronous copy until the repair.*strict mode/);
  expect(textOf(0, 'repair') + textOf(60, 'failover')).not.toContain('synchronous copy');
});

test.each([
  ['host', 'pg1', true, 'the primary pg1 is lost'],
  ['host', 'pg2', false, 'pg2 is lost'],
  ['zone', 'a', true, 'zone a is lost'],
  ['region', 'us-east-1', true, 'region us-east-1 is lost'],
  ['region', 'office', true, 'site office is lost'],
])('the review as written names the lost %s %s', (loss, part, hasPrimary, name) => {
  const site = part === 'office' ? part : null;
  const lost = { ...row(loss, 'failover', 60, 0), part, site, hasPrimary, cases: 1, affected: [] };
  const figures = { losses: [lost], ownSites: ['office'], clientGroups: [] };
  const [, [failure]] = recoveryRows({ figures, requiredSurvival: null });
  expect(failure).toBe(name);
});

test.each([
  [null, 'restore', ['site dc1 is lost']],
  ['zone', 'restore', ['site dc1 is lost ✗']],
  ['region', 'restore', ['site dc1 is lost ✗']],
  ['region', 'none', ['zone a is lost ✗', 'site dc1 is lost ✗']],
])('a site with one zone has one row for one outcome, to survive %s', (loss, method, names) => {
  const shared = { site: 'dc1', hasPrimary: true, cases: 1, affected: [] };
  const losses = [
    { ...row('zone', 'restore', 600, 0), ...shared, part: 'a' },
    { ...row('region', method, 600, 0), ...shared, part: 'dc1' },
  ];
  const figures = { losses, ownSites: ['dc1'], clientGroups: [] };
  const [, ...rows] = recoveryRows({
    figures,
    requiredSurvival: loss && { loss, rto: 60, rpo: null },
  });
  expect(rows.map((cells) => cells[0] + (cells.join().includes('✗') ? ' ✗' : ''))).toEqual(names);
});
