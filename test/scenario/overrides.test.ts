import { describe, expect, it } from 'vitest';
import { problemText } from '../../src/scenario/problem.ts';
import { load, minimal } from './support.ts';

const runsOf = (more: string, ...set: string[]) => load(minimal(more), { set }).runs;
const COUNT = 'workload.clients.app.count';
const countOf = (run: ReturnType<typeof runsOf>[number]) =>
  run.scenario.workload.clients.get('app')!.count;

describe('--set', () => {
  it.each([
    ['the same path', `${COUNT}: 3`, `${COUNT}=7`],
    ['a map around it', 'workload.clients.app: {count: 3}', `${COUNT}=7`],
    ['a path inside it', `${COUNT}: 3`, 'workload.clients.app={count: 7}'],
  ])('wins against a variant that sets %s', (_, own, option) => {
    expect(runsOf(`variants: {v: {set: {${own}}}}`, option).map(countOf)).toEqual([7, 7]);
  });

  it("keeps the variant's other changes, and reports the values in force", () => {
    const [, run] = runsOf(`variants: {v: {set: {${COUNT}: 3, seed: 9}}}`, `${COUNT}=7`);
    expect(run!.scenario.seed).toBe(9);
    expect(run!.set).toEqual({ [COUNT]: 7, seed: 9 });
    expect(run!.warnings.map(problemText)).toEqual([
      `variants.v.set.${COUNT}: is overridden by --set`,
    ]);
  });

  it('fixes one dimension of a sweep', () => {
    const points = runsOf(`sweep: {${COUNT}: [1, 2], seed: [4, 5]}`, `${COUNT}=7`).slice(1);
    expect(points.map(({ variant }) => variant)).toEqual([4, 5].map((n) => `${COUNT}=7,seed=${n}`));
    expect(points.map(countOf)).toEqual([7, 7]);
    expect(points[0]!.aliases).toEqual([`${COUNT}=1,seed=4`, `${COUNT}=2,seed=4`]);
  });

  it('does not bring back a section that a variant removes', () => {
    const [, run] = runsOf('patroni: {}\nvariants: {v: {set: {patroni: null}}}', 'patroni.ttl=40');
    expect(run!.scenario.patroni).toBeNull();
  });

  it('yields, with a warning, if the variant would be invalid', () => {
    const [, run] = runsOf('variants: {v: {set: {duration: 90s, warmup: 30s}}}', 'duration=5s');
    expect(run!.scenario.duration).toBe(90e9);
    expect(run!.warnings[0]!.why).toContain('--set makes this run invalid');
  });

  it('reads versions as written, as do variants and sweeps', () => {
    const text = `cloudnative_pg: {version: 1.27}
variants: {v: {set: {cloudnative_pg.version: 1.30}}}
sweep: {cloudnative_pg.version: [1.30]}`;
    const versions = (...set: string[]) =>
      runsOf(text, ...set).map(
        ({ values }) => (values['cloudnative_pg'] as { version: unknown }).version,
      );
    expect(versions().slice(1)).toEqual(['1.30', '1.30']);
    expect(versions('cloudnative_pg.version=1.30')).toEqual(['1.30', '1.30', '1.30']);
  });
});
