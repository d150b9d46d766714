/** The pictures of the HTML reports. */
import { hide, type Picture, shoot } from './studio.ts';

const COLUMN = { width: 920, height: 800 };
const LAG_CHART = '.chart:has(.chart-title:text-is("Replay lag in seconds, pg2"))';
const BUTTONS = ['.chart-option', '.chart-reset', '.chart-hint'];

/** A long report on a standby, with each of the three settings that the guide lists. */
const STANDBY_REPORT = `\`\`\`yaml
# report.yaml
duration: 80s
postgresql: { max_standby_streaming_delay: 10s }
servers: { pg1: {}, pg2: { standby_of: pg1 } }
workload:
  pgbench: { scale: 1 }
  transactions:
    report: |
      BEGIN ISOLATION LEVEL REPEATABLE READ;
      SELECT abalance FROM pgbench_accounts WHERE aid = 1;
      \\sleep 60 s
      COMMIT;
  clients:
    app: { count: 4, rate: 100/s, run: simple-update, connect: pg1 }
    analyst: { at: 5s, run: report, connect: pg2 }
base: { name: cancel-after-10s }
variants:
  replay-waits: { set: { postgresql.max_standby_streaming_delay: -1 } }
  feedback-on: { set: { postgresql.hot_standby_feedback: on } }
\`\`\``;

export const runReport: Picture = async (studio) => {
  const page = await studio.open(studio.write('run async-failover --html'));
  return page.screenshot();
};

export const replayLag: Picture = async (studio) => {
  const page = await studio.open(studio.write('run report.yaml --html', STANDBY_REPORT), COLUMN);
  await page.getByText('More charts').click();
  await hide(page, ...BUTTONS);
  // The variants' toggles are not in the picture, so the chart needs its own legend.
  await page.addStyleTag({
    content: `.chart-grid .chart-small { grid-column: span 2; } .chart-bar { position: static; }
      .chart-on-paper { display: inline; }`,
  });
  await page.locator(`${LAG_CHART} canvas`).waitFor();
  return shoot(page, LAG_CHART);
};

export const capacityCurve: Picture = async (studio) => {
  const command = 'capacity app.yaml --transactions 3000 --no-confirm --html';
  const page = await studio.open(studio.writeExample(command), COLUMN);
  await hide(page, ...BUTTONS);
  return shoot(page, '.chart-panel:first-child .chart');
};

export const designs: Picture = async (studio) => {
  const command = 'compare --load 2000/s --data 200GB --html';
  const page = await studio.open(studio.write(command));
  return shoot(page, '.overview');
};
