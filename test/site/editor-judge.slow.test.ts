/** The editor's verdicts. `pgherd run` is their oracle. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkDraft } from '../../src/site/editor/check.ts';
import { Judge } from '../../src/site/editor/judge.ts';
import { playEdited } from '../../src/site/editor/play.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';
import { bundled, packed, repliesTo } from '../player/play.ts';

const folder = temporaryFolder();

const text = `duration: 3s
warmup: 0s
servers: { pg1: {} }
workload:
  clients: { app: { count: 2, rate: 10/s, run: simple-update } }
slo: [throughput.tps >= base.throughput.tps, commits.lost == 0]
expect: [throughput.tps < variants.more.throughput.tps]
variants:
  more:
    set: { workload.clients.app.rate: 40/s }
    expect: [throughput.tps > variants.less.throughput.tps, throughput.tps > 1]
  less:
    set: { workload.clients.app.rate: 2/s }
    expect: [anomalies.stale_read <= base.anomalies.stale_read]
  unmet:
    set: { seed: 5 }
    observe: [throughput.tps > variants.more.throughput.tps]
`;

const judgement = ({ digest, verdict, observe, slo, expect }) => [
  digest,
  verdict,
  observe,
  slo,
  expect,
];

test.each([null, 7])(
  'played and other runs are judged as by the command: seed %s',
  async (seed) => {
    const file = join(folder, 'own.yaml');
    writeFileSync(file, text);
    const flags = seed === null ? [] : ['--seed', String(seed)];
    const { out, err } = await pgherdInProcess(['run', file, '--json', '-', ...flags]);
    expect(out, err).not.toBe('');
    const { runs } = JSON.parse(out);
    expect(runs.map(({ verdict }) => verdict)).toEqual(['held', 'held', 'failed', 'inconclusive']);

    const { scenario } = checkDraft({ file, text, files: {}, plans: [] }).playable;
    const played = [];
    for (const { variant } of runs) {
      const run = { variant, seed, changes: [], faults: [] };
      playEdited({ scenario, run }, ({ result }) => result && played.push(result));
    }
    expect(played.map(judgement)).toEqual(runs.map(judgement));
    expect(played.flatMap(({ warnings }) => warnings).join()).not.toContain('does not compare');
    const judge = new Judge({ scenario, played: played.slice(0, 2) }, seed);
    expect(judge.runs.map((run) => judgement(judge.resultOf(run)))).toEqual(runs.map(judgement));
  },
);

test("only a missing plan gets other advice than the player's", () => {
  const scenario = packed(bundled('partition-pruning'));
  const problemsWith = (value: string) => {
    const changes = [{ path: 'workload.statistics.orders.rows', value }];
    const run = { variant: scenario.variants[0].name, seed: null, changes, faults: [] };
    const replies = repliesTo(scenario, run);
    playEdited({ scenario, run }, (reply) => replies.push(reply));
    return replies.flatMap(({ problems }) => problems);
  };
  expect(problemsWith('2M')).toEqual([
    expect.stringContaining('`pgherd play`'),
    expect.stringContaining('Press Edit'),
  ]);
  const [ofPlayer, ofEditor] = problemsWith('many');
  expect(ofPlayer).toContain('rows');
  expect(ofEditor).toBe(ofPlayer);
});
