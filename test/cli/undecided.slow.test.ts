import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runProgram } from '../../src/cli/program.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { packScenario } from '../../src/player/pack.ts';
import { simulate } from '../../src/run/simulate.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { load } from '../scenario/support.ts';
import { inlineExecutor } from './inline-executor.ts';
import { stubIo } from './stub.ts';

const READS = `
duration: 2s
servers: {db: {}}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 1, rate: 20/s, run: select-only}
    idle: {count: 1, rate: 0.00001/s, run: simple-update}
`;
const PLAIN = `${READS}slo: [errors == 0]\n`;
const DRILLED = `${PLAIN}drill: {rto: 60s, rpo: 0}\nvariants: {other: {set: {seed: 2}}}\n`;

const folder = temporaryFolder();
const path = (name: string) => join(folder, name);
const written = (name: string) => readFileSync(path(name), 'utf8');
writeFileSync(path('plain.yaml'), `name: plain${PLAIN}`);
writeFileSync(path('drilled.yaml'), `name: drilled${DRILLED}`);

async function pgherd(...words: string[]): Promise<{ status: number; out: string }> {
  const io = stubIo({ model, execute: inlineExecutor(model) });
  const status = await runProgram(words, io);
  return { status, out: io.stdout.text.replace(/\s+/g, ' ') };
}

describe('the requirements of the drill section', () => {
  const SENTENCE = /Undecided: rto 60s, rpo 0s, because each needs [^.]*pgherd drill/g;

  it.each([[[]], [['--verbose']], [['--seeds', '2']], [['--fast']]])(
    'are listed once by run %j, which still passes',
    async (flags) => {
      const { status, out } = await pgherd('run', path('drilled.yaml'), ...flags);
      expect([status, out.match(SENTENCE)?.length]).toEqual([0, 1]);
    },
  );

  it('are in the JSON, JUnit and HTML reports, but are not warnings', async () => {
    const files = ['json', 'junit', 'html'].flatMap((kind) => [`--${kind}`, path(`out.${kind}`)]);
    await pgherd('run', path('drilled.yaml'), ...files);
    const { runs, undecided } = JSON.parse(written('out.json'));
    expect(runs[0]).toMatchObject({ verdict: 'held', warnings: [] });
    expect(undecided).toEqual(
      ['rto 60s', 'rpo 0s'].map((text) => ({
        text,
        reason: expect.stringContaining('pgherd drill'),
        variants: ['base', 'other'],
      })),
    );
    expect(written('out.junit')).toMatch(/<testsuites [^>]*tests="4" failures="0".*skipped="2"/);
    expect(written('out.junit')).toMatch(/name="drill: rpo 0s".*\s*<skipped /);
    expect(written('out.html').match(SENTENCE)).toHaveLength(1);
  });

  it('name their scenario in a comparison', async () => {
    const files = [path('plain.yaml'), path('drilled.yaml')];
    const { status, out } = await pgherd('compare', ...files, '--seeds', '2');
    expect(status).toBe(0);
    expect(out).toContain('Undecided: rto 60s (in `drilled`), rpo 0s (in `drilled`), because');
  });

  it('travel with the page of the player', () => {
    const [base] = packScenario(load(DRILLED).runs, []).variants;
    expect(base!.undecided!.join().match(SENTENCE)).toHaveLength(1);
  });

  it('add nothing to the report of a scenario without them', async () => {
    const { out } = await pgherd('run', path('plain.yaml'), '--json', '-');
    expect(JSON.parse(out)).not.toHaveProperty('undecided');
  });
});

describe('a check of slo with nothing to count', () => {
  const runWith = (slo: string, text = READS) =>
    simulate(load(`${text}slo: [${slo}]`).runs[0]!) as RunResult;

  it.each([
    ['commits.lost == 0', 'no commit was acknowledged'],
    ['clients.idle.commits.lost == 0', 'no commit was acknowledged in clients.idle'],
    ['clients.idle.errors == 0', 'no transaction ended in clients.idle'],
  ])('is undecided: %s', (check, why) => {
    const { verdict, slo } = runWith(check);
    expect(verdict).toBe('inconclusive');
    expect(slo).toMatchObject([{ undecided: true, reason: expect.stringContaining(`${why}; `) }]);
  });

  it('passes if the clients did the work', () => {
    const slo = 'commits.lost == 0, clients.app.commits.lost == 0, clients.app.errors == 0';
    expect(runWith(slo, READS.replace('select-only', 'simple-update')).verdict).toBe('held');
  });
});
