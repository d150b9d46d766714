/** `compare --designs` keeps every JSON field that it had in commit b6086cd7. */
import { mkdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from '../import/harness.ts';

/** The arguments that wrote each stored result. Each has optional parts that the others lack. */
const COMPARISONS = {
  'designs.json':
    '../c3c241bd/lone.yaml --designs rds,aurora-serverless-single,aurora-global ' +
    '--availability 99.9% --slo latency.p99<100ms --slo outage.write<2min',
  'application.json':
    '--designs single,rds,neon --workload shop --server m7g.large --cpu 2% --data 1GB ' +
    '--working-set 10% --mean-load 50% --growth 2x/year --commit 1y --no-availability --save .',
  'fitted.json': '../c3c241bd/jobs.yaml --designs single --no-availability',
  'rivals.json': '../c3c241bd/lone.yaml --designs rds,neon,cloud-sql-single --no-availability',
};

const FOLDER = fileURLToPath(new URL('v1/b6086cd7/', import.meta.url));
const read = (name: string): string => readFileSync(FOLDER + name, 'utf8');
const work = new Workspace(planningServer());

// The command that saves has to replace a design that the release saved.
mkdirSync(work.path('saved'));
work.write('saved/single.yaml', read('single.yaml'));

test.each(Object.entries(COMPARISONS))('a comparison has the fields of %s', async (file, line) => {
  const words = line
    .split(' ')
    .map((word) => (word.endsWith('.yaml') ? FOLDER + word : word))
    .map((word) => (word === '.' ? work.path('saved') : word));
  const { status, stdout, stderr } = await work.pgherd('compare', ...words, '--json', '-');
  expect(status, stderr).toBe(0);
  expect(missingFields(jsonFields(JSON.parse(read(file))), JSON.parse(stdout))).toEqual([]);
});
