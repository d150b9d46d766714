/** A failure affects the client groups whose route leads to what failed. */
import { expect, test } from 'vitest';
import { drill, loadScenario, localSimulator } from '../../src/index.ts';
import { renderDrill } from '../../src/report/drill/text.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';

const PAIR = `duration: 5s
servers: {pg1: {}, pg2: {standby_of: pg1}}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 2, rate: 5/s, run: {simple-update: 1, select-only: 1}, connect: pg1}
    reports: {count: 2, rate: 5/s, run: select-only, connect: pg2}`;

function drilled(text: string, only: string[]) {
  const options = { only, moments: 1, remedies: false };
  return drill(loadScenario(text).runs[0], localSimulator(), options);
}

test('each row of the review names the groups that use the lost server', async () => {
  const result = await drilled(PAIR, ['host']);
  const groupsOf = (loss) => result.review.find((row) => row.loss === loss).affected;
  expect(groupsOf('replica').map(({ group }) => group)).toEqual(['reports']);
  expect(groupsOf('host').map(({ group }) => group)).toContain('app');
  for (const { downtime, affected } of result.review)
    expect(Math.max(...affected.map((each) => each.downtime.worst))).toBe(downtime.worst);
  expect(renderDrill(result, plainStyle(1000))).toContain('Only the client group reports is');
}, 60_000);

test("a check of one group's outage is judged by that group alone", async () => {
  const checks = 'slo: [clients.app.outage.read < 5s, clients.reports.outage.read < 5s]';
  const { requirements } = await drilled(`${PAIR}\n${checks}`, ['host:pg2']);
  expect(requirements.map(({ verdict }) => verdict)).toEqual(['held', 'failed']);
}, 60_000);
