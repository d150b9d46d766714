import { expect, test } from 'vitest';
import { ACTIVE_SHARE } from '../../src/components/workloads/values.ts';
import { GIB } from '../../src/hardware/sizes.ts';
import { renderCapacityHtml } from '../../src/report/capacity/page.ts';
import { savedDesignText } from '../../src/report/designs/scenario-text.ts';
import { renderDrill } from '../../src/report/drill/text.ts';
import { winnerText } from '../../src/report/terminal/sizing.ts';
import { sizingSummary } from '../../src/report/terminal/sizing-summary.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { assumptionsOf } from '../../src/run/assumptions.ts';
import { failureAssumptions } from '../../src/run/failure-assumptions.ts';
import { loadScenario } from '../../src/run/load.ts';
import { assumption } from '../../src/scenario/assumptions/catalog.ts';
import { findCapacity } from '../../src/studies/capacity/capacity.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';
import { drill } from '../../src/studies/drill/drill.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { findSize } from '../../src/studies/size/size.ts';

const TEXT = `duration: 5s
hardware:
  db: {cores: 1, memory: 4GB, disk: nvme} # guessed
servers: {pg1: {}}
workload:
  clients:
    app:
      count: 2
      rate: 20/s # guessed
size: {instances: [m7g.large]}
`;

const runOf = (text: string, set: string[] = []) => loadScenario(text, { set }).runs[0];
const codesOf = ({ assumed }) => [...new Set(assumed.map(({ code }) => code))];
const LOAD_WARNING = { code: 'assumed-value', subject: 'workload.clients.app.rate' };
const simulator = localSimulator();

test('capacity names the load and the hardware, in its warnings too, each once', async () => {
  const options = { transactions: 200, confirm: false };
  const { variants } = await findCapacity(simulator, [{ run: runOf(TEXT), seed: 1 }], options);
  expect(codesOf(variants[0])).toEqual(['load', 'hardware']);
  expect(variants[0].codedWarnings.slice(0, 2)).toMatchObject([
    { code: 'assumed-value', subject: 'hardware' },
    LOAD_WARNING,
  ]);
  const page = renderCapacityHtml({ version: '0', scenario: 's', variants });
  expect(page.match(/load of 20\/s is a guess/g)).toHaveLength(1);
});

test('size adds its own defaults, and its winner keeps the guesses that still apply', async () => {
  const sizing = await findSize(runOf(TEXT), simulator);
  expect(codesOf(sizing)).toEqual([
    ...['latency-limit', 'load', 'hardware', 'no-backups', 'growth', 'region'],
  ]);
  expect(sizingSummary(sizing, null, plainStyle()).match(/requires nothing/g)).toHaveLength(1);
  const saved = assumptionsOf(runOf(winnerText(sizing, sizing.winner)));
  expect(saved.filter(({ origin }) => origin === 'import')).toMatchObject([{ code: 'load' }]);
});

test('a comparison drops what its designs replace, and saves what they supply', async () => {
  const options = { designs: ['single'], availability: false, load: 30, region: 'eu-west-1' };
  const comparison = await compareDesigns(runOf(TEXT), simulator, options);
  expect(codesOf(comparison)).toEqual(['client-timeouts', 'supervisor', 'growth', 'wal-settings']);
  const saved = assumptionsOf(runOf(savedDesignText(comparison.designs[0])));
  expect(saved.map(({ code }) => code)).toContain('client-timeouts');
});

test('a drill names the layout before the load, and no hardware', async () => {
  const options = { only: ['crash'], moments: 1, remedies: false };
  const found = await drill(runOf(TEXT), simulator, options);
  expect(codesOf(found)).toEqual(['no-backups', 'no-client-timeouts', 'response-time', 'load']);
  expect(found.codedWarnings[0]).toMatchObject(LOAD_WARNING);
  expect(renderDrill(found, plainStyle()).match(/is a guess/g)).toHaveLength(1);
});

test('setting the key of a failure rate, a response or a restore time ends its assumption', () => {
  const assumed = failureAssumptions(runOf(TEXT, ['backup={}']), ['host', 'zone']);
  expect(codesOf({ assumed })).toEqual([
    ...['failure-rate', 'response-time', 'restore-provisioning', 'restore-throughput'],
  ]);
  const set = assumed.map(({ key, value }) => `${key}=${JSON.stringify(value)}`);
  expect(failureAssumptions(runOf(TEXT, set), ['host', 'zone'])).toEqual([]);
});

test('the sentences about the typical application state its defaults', () => {
  const text = (code) => assumption(code, 'workload', null).text;
  expect(text('read-share')).toContain(` ${100 * DEFAULT_APPLICATION.reads}% `);
  expect(text('data-size')).toContain(` ${DEFAULT_APPLICATION.dataBytes / GIB}GB`);
  expect(text('working-set')).toContain(` ${100 * ACTIVE_SHARE}% `);
});
