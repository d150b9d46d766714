/** The figures beside the form's answer must agree with each other and with the question. */
import { expect, test } from 'vitest';
import { asset } from '../../src/platform/assets.ts';
import { finalAnswer } from '../../src/player/designs/answer.ts';
import { loadOptionsOf } from '../../src/player/designs/jobs.ts';
import { readQuestion } from '../../src/player/designs/question.ts';
import { questionText } from '../../src/report/designs/question.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';

const { plans, initial } = JSON.parse(asset('design-form.json'));
const options = loadOptionsOf(plans);

async function compare(inputs, isEstimate = false) {
  const { run, asked } = await readQuestion({ ...initial, ...inputs }, options, new Map());
  return compareDesigns(run, localSimulator(options), { ...asked, isEstimate, scaling: false });
}

test('a pooler that saturates first does not lower the limit of only one machine', async () => {
  const comparison = await compare({
    designs: ['aurora+pooler'],
    load: '900',
    connections: '10k',
    instance: 'db.r8g.8xlarge',
  });
  const [{ options: sizes, figures }] = comparison.designs;
  const limits = sizes.map(({ limit }) => limit);
  expect(figures.busiest).toContain('pgbouncer');
  expect.soft(limits).toEqual(limits.toSorted((a, b) => a - b));

  const { choice, designs } = finalAnswer(comparison, plans);
  expect.soft(choice).toContain('estimated limit');
  expect.soft(choice).toContain(figures.busiest);
  const clients = designs[0].topology.nodes.find(({ kind }) => kind === 'clients');
  expect.soft(clients.detail).toMatch(/^\d+ active of 10,000$/);
}, 300_000);

test.each([
  ['100000/d', ': 1.16 transactions/s'],
  ['1', ': 1 transaction/s'],
])('the heading for the load %s has "%s"', async (load, text) => {
  expect(questionText(await compare({ designs: ['rds'], load }, true))).toContain(text);
});
