/**
 * The single-thread CPU speed of each instance family.
 *
 * Scores are Geekbench 6's single-core Clang test, as medians over a family's 4, 8 and 16 vCPU
 * sizes. They were measured by Spare Cores (github.com/SpareCores/sc-inspector-data, commit
 * 804d3c71dd of 22 August 2026, CC BY-SA 4.0). In the same data, PostgreSQL's rate on a CPU-bound
 * query is proportional to this score on Intel, AMD and Arm alike. Families with the same CPU
 * differ by up to 14%.
 */
import type { Instance } from './instances.ts';

type Scores = Readonly<Record<string, number>>;

/** The score of the CPU that the default costs were measured on: a 2.6 GHz Zen 4, as in m7a. */
const REFERENCE_SCORE = 2083;

/** Estimates a missing Clang score from PassMark's single-thread scores of two related CPUs. */
function byPassMark(passMark: number, relative: { passMark: number; clang: number }): number {
  return Math.round((relative.clang * passMark) / relative.passMark);
}

const GRAVITON4 = { passMark: 1944, clang: 2228 };
const ZEN5 = { passMark: 3825, clang: 2796 };

const AWS: Scores = {
  t3: 1246,
  t4g: 1096,
  m4: 1219,
  m5: 1349,
  r5: 1338,
  c5: 1550,
  c5d: 1460,
  z1d: 1736,
  m5a: 858,
  m6i: 1749,
  r6i: 1748,
  c6i: 1740,
  m7i: 1871,
  r7i: 2097,
  c7i: 1852,
  m8i: 2251,
  r8i: 2216,
  m6a: 1694,
  r6a: 1697,
  c6a: 1701,
  m7a: 2083,
  r7a: 2090,
  c7a: 2096,
  m8a: 2796,
  r8a: 2809,
  m6g: 1176,
  r6g: 1155,
  m7g: 1612,
  r7g: 1611,
  m8g: 2228,
  r8g: 2221,
  i3: 1051,
  i3en: 1339,
  i4i: 1738,
  i7i: 2196,
  i8g: 2229,
  m9g: byPassMark(2465, GRAVITON4),
};

/**
 * These sizes of c5 and c5d always have the Xeon 8275CL, while most of the scored ones have the
 * older 8124M. The score is that of c5.24xlarge in the same data; c5d.metal has 1727.
 */
const LARGEST_C5 = { sizes: /^c5d?\.(12|24)xlarge$/, score: 1665 };

/** AWS families without a score, and the scored family that has the same CPU. */
const SAME_CPU: Readonly<Record<string, string>> = {
  x2g: 'r6g',
  x2ie: 'r6i',
  x2i: 'r6i',
  t3a: 'm5a',
  r4: 'm4',
};

const GCP: Scores = {
  e2: 1479,
  n1: 1110,
  n2: 1434,
  n2d: 1525,
  t2d: 1556,
  t2a: 1279,
  c2: 1627,
  c2d: 1696,
  c3: 1676,
  c3d: 1942,
  n4: 1773,
  c4: 2259,
  n4d: byPassMark(3432, ZEN5),
  c4d: byPassMark(3480, ZEN5),
  c4a: byPassMark(2074, GRAVITON4),
};

/** Keyed by series, CPU letter (a for AMD, p for Arm) and version. E series share D's scores. */
const AZURE: Scores = {
  D_v3: 1017,
  D_v4: 1456,
  D_v5: 1744,
  D_v6: 2012,
  Da_v4: 1552,
  Da_v5: 1567,
  Da_v6: 2103,
  Fa_v6: 2106,
  F_v2: 1462,
  Dp_v5: 1297,
  Dp_v6: 1978,
  Da_v7: byPassMark(3752, ZEN5),
};

type Named = Pick<Instance, 'name' | 'provider' | 'sameCpuAs' | 'cpu'>;

/** Returns an instance's speed relative to the reference CPU; null if its family has no score. */
export function cpuSpeedOf({ name, provider, sameCpuAs, cpu }: Named): number | null {
  if (cpu) return cpu.score / REFERENCE_SCORE;
  if (sameCpuAs) return cpuSpeedOf(sameCpuAs);
  if (LARGEST_C5.sizes.test(name)) return LARGEST_C5.score / REFERENCE_SCORE;
  const score =
    provider === 'gcp'
      ? GCP[instanceFamily({ name, provider })]
      : provider === 'azure'
        ? azureScore(name)
        : awsScore(instanceFamily({ name, provider }));
  return score === undefined ? null : score / REFERENCE_SCORE;
}

/** Returns the part of an instance's name that its other sizes share, also on RDS: `m7g`. */
export function instanceFamily({ name, provider, sameCpuAs, cpu }: Named): string {
  if (cpu) return cpu.family;
  if (sameCpuAs) return instanceFamily(sameCpuAs);
  if (provider === 'gcp') return name.split('-')[0]!;
  if (provider === 'azure') return name.replace(/[\d-]+/, '');
  return name.replace(/^db\./, '').split('.')[0]!;
}

/**
 * Variants with local drives or faster networks (`d`, `n`) have their base family's CPU. A family
 * without a score takes that of its generation's general-purpose family.
 */
function awsScore(family: string): number | undefined {
  const base = family.replace(/(-flex|dn|d|n)$/, '');
  return AWS[family] ?? AWS[SAME_CPU[base] ?? base] ?? AWS[base.replace(/^[crx]/, 'm')];
}

function azureScore(name: string): number | undefined {
  const [, series, cpu, version] = /^([DEF])[\d-]+([ap]?)[a-z]*(_v\d+)$/.exec(name) ?? [];
  return AZURE[`${series === 'E' ? 'D' : series}${cpu}${version}`];
}
