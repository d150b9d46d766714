/** Renaming servers, zones or groups changes no default. The oracle is the scenario before it. */
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { choicesOf, drawCase } from '../../scripts/fuzz/draw-case.ts';
import { lawSeeds } from '../../scripts/shared/seeds.ts';
import { load } from './support.ts';

/** This seed draws sidecars for client groups in two zones, and names the groups by numbers. */
const SIDECAR_SEED = 738201958;
const SEEDS = [...lawSeeds(60), SIDECAR_SEED];

/** Replaces whole words, also within names such as `pg1.patroni` and `a~b`. */
function rename(text: string, names: ReadonlyMap<string, string>): string {
  return text.replace(/\w+/g, (word) => names.get(word) ?? word);
}

/** Draws a scenario that leaves zones and targets to the defaults, and lists its names. */
function drawWithDefaults(seed: number): { text: string; names: string[] } {
  const values = JSON.parse(JSON.stringify(drawCase(seed).values));
  values.workload.clients.bare = { run: 'read' };
  values.workload.clients.listed = { run: 'read', connect: { hosts: 'all' } };
  const names = [values.servers, values.network?.zones ?? {}].flatMap(Object.keys);
  // A name that is also a key or a value of the language cannot be replaced in the text.
  const free = names.filter((name) => /^(\w|\w+\d|twin)$/.test(name));
  return { text: JSON.stringify(values), names: [...free, 'bare', 'listed'] };
}

/** Resolves the scenario under other names, and returns it as plain data with its own names. */
function resolveRenamed(text: string, names: readonly string[], others: readonly string[]) {
  const renamed = rename(text, new Map(names.map((name, i) => [name, others[i]])));
  const { scenario, runs } = load(renamed);
  const back = new Map(others.map((other, i) => [other, names[i]]));
  const plain = ({ network, ...rest }: typeof scenario) => {
    const order = [[...rest.servers.keys()], [...network.zones.keys()]];
    const json = JSON.stringify(
      { order, paths: [...network.paths.values()], ...rest },
      (_, each) => (each instanceof Map ? Object.fromEntries(each) : each),
    );
    return JSON.parse(json.replace(/x?77\d{3}77/g, (word) => back.get(word) ?? word));
  };
  return { written: plain(scenario), saved: plain(load(stringify(runs[0].values)).scenario) };
}

test.each(SEEDS)('drawn scenario %i resolves alike under any names, also when saved', (seed) => {
  const { text, names } = drawWithDefaults(seed);
  const choices = choicesOf(`names ${seed}`);
  const ascending = names.map((_, i) => `x77${100 + i}77`);
  // JavaScript lists the keys that are integers first.
  const drawn = names.map((_, i) => `${seed % 2 ? 'x' : ''}77${choices.integer(1, 9)}${99 - i}77`);
  const { written } = resolveRenamed(text, names, ascending);
  expect(resolveRenamed(text, names, drawn)).toEqual({ written, saved: written });
});

test.each(['analytics', '1'])(
  'the default stays if a variant or an option adds the server %s',
  (name) => {
    const text = `variants: {more: {set: {servers.${name}: {}}}}\nservers: {shop: {}}
workload: {clients: {app: {}}}`;
    for (const { scenario } of [load(text).runs[1], load(text, { set: [`servers.${name}={}`] })])
      expect(scenario.workload.clients.get('app').connect).toMatchObject({ server: 'shop' });
  },
);
