/** The instance types that a hardware search considers, and the one that it expects to win. */
import { describe, expect, test } from 'vitest';
import { parseDesign } from '../../src/components/wiring/catalog.ts';
import { currentInstances } from '../../src/components/wiring/hosting.ts';
import { findInstance } from '../../src/hardware/presets/instances.ts';
import { favouriteOf } from '../../src/studies/choose/forecasts.ts';
import { candidateTypes } from '../../src/studies/choose/instance-types.ts';
import { loaded } from './size-stub.ts';

describe('a current instance type', () => {
  // Graviton4 (m8g) has 1.9 times the speed of Graviton2 (m6g), and 1.4 times that of Graviton3
  // (m7g). It costs 6% more than m6g on RDS, and 17% more on EC2.
  test.each([
    ['db.m6g.xlarge', 'is left out for a much faster one at about its price', 'rds', null, false],
    ['db.m6g.xlarge', 'stays if the scenario has it', 'rds', 'db.m6g.xlarge', true],
    ['db.m7g.xlarge', 'stays beside a slightly faster one', 'rds', null, true],
    ['m6g.xlarge', 'stays if the much faster ones cost clearly more', 'single', null, true],
  ])('%s %s', (name, _, design, own, stays) => {
    const { hosting } = parseDesign(design).design;
    const has = (types) => types.some((each) => each.name === name);
    expect(has(currentInstances(hosting, 'us-east-1'))).toBe(true);
    expect(has(candidateTypes(hosting, 'us-east-1', own && findInstance(own)))).toBe(stays);
  });
});

describe('the favourite', () => {
  const { scenario } = loaded(`
servers: {pg1: {}}
workload: {clients: {app: {}}}
slo: [latency.p99 < 50ms]`);
  const margin = { cpu: 0.5, disk: 0.7, isStated: true };
  const plan = { slo: scenario.slo, margin, current: {} };

  /** Returns a forecast for one peak, from the utilizations by kind of resource. */
  function peak(utilizations = {}, p99 = 0.01) {
    const resources = Object.entries(utilizations).map(([kind, utilization]) => {
      return { kind, name: kind, utilization };
    });
    const latency = { all: { mean: 0, p99 }, read: null, write: null };
    return {
      estimate: {
        resources,
        latency,
        sent: [],
        situation: { scenario, demand: { transactions: [] } },
      },
    };
  }

  /** Returns the favourite's index, or -1. A candidate is the list of its forecasts. */
  const indexIn = (...ranked) => ranked.indexOf(favouriteOf(plan, { of: (own) => own }, ranked));

  test.each([
    ['cpu', 0.5],
    ['disk', 0.7],
    ['network', 0.7],
  ])('is the first whose %s utilization is below %d at every peak', (kind, most) => {
    const [busy, spare] = [0.01, -0.01].map((excess) => [peak(), peak({ [kind]: most + excess })]);
    expect([indexIn(busy, spare, [peak()]), indexIn(busy)]).toEqual([1, -1]);
  });

  test('may be short of a resource that is not hardware', () => {
    expect(indexIn([peak({ 'row-locks': 0.9 })], [peak()])).toBe(0);
  });

  test('meets the latency limits, unless no candidate with spare capacity does', () => {
    const [busy, slow] = [[peak({ cpu: 0.9 })], [peak(), peak({}, 0.06)]];
    expect([indexIn(busy, slow, [peak()]), indexIn(busy, slow)]).toEqual([2, 1]);
  });
});
