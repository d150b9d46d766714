/** The purchase for `+own` against the hosts of the wired design. */
import { expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { GIB } from '../../src/hardware/sizes.ts';
import type { Scenario } from '../../src/scenario/model.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';

const application = { ...DEFAULT_APPLICATION, load: 50, dataBytes: 10 * GIB };

async function purchaseOf(name: string, count?: number) {
  const wired = new Map<string, Scenario>();
  const { designs } = await compareDesigns(applicationRun(application), builtInSimulator, {
    ...{ application, designs: [name], sites: { count }, isEstimate: true, availability: false },
    onSized: (each, scenario) => wired.set(each, scenario),
  });
  const lineOf = (role: string) => designs[0].purchase.lines.find((each) => each.role === role).buy;
  return { design: designs[0], scenario: wired.get(name), lineOf };
}

test.each([
  ['patroni+pair+own', 3, /as a witness in a third site$/],
  ['patroni-sync+pair+own', 2, /as a witness in the second site$/],
  ['patroni+pair+own', 1, /as a witness$/],
  ['patroni+two-sites+own', 3, /^no more machines$/],
])('%s in %i sites buys the hosts of its servers and of etcd', async (name, count, place) => {
  const { scenario, lineOf } = await purchaseOf(name, count);
  const hosts = [...scenario.servers.values(), ...scenario.store.members].map(({ host }) => host);
  const bought = ['database', 'dcs'].map((role) => Number.parseInt(lineOf(role), 10) || 0);
  expect(bought[0] + bought[1]).toBe(new Set(hosts).size);
  expect(lineOf('dcs')).toMatch(place);
});

test('the control plane of Kubernetes is bought for the three sites that it spans', async () => {
  const { lineOf } = await purchaseOf('cloudnative-pg+pair+own');
  expect(lineOf('dcs')).toMatch(/^3 × .*, one in each of 3 sites$/);
});

test('+two-sites is refused in one site', async () => {
  const { design } = await purchaseOf('patroni+two-sites+own', 1);
  expect(design.reason).toContain('+two-sites needs two sites');
});
