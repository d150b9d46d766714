/**
 * Published results on named machines. All points of a publisher are in the same half. README.md
 * has the rules by which points are chosen.
 */
import type { Benchmark, Published } from './benchmarks.ts';
import { ANDREZC98 } from './sources/andrezc98.ts';
import { ANTVIRF } from './sources/antvirf.ts';
import { ARSENVLAD } from './sources/arsenvlad.ts';
import { BARTOLINI } from './sources/bartolini.ts';
import { BENCHANT } from './sources/benchant.ts';
import { CLICKHOUSE } from './sources/clickhouse.ts';
import { CLOUDLOGICS } from './sources/cloudlogics.ts';
import { DIGOAL } from './sources/digoal.ts';
import { GNOSIA93 } from './sources/gnosia93.ts';
import { KANDA } from './sources/kanda.ts';
import { KIRANSABNE04 } from './sources/kiransabne04.ts';
import { MICROSOFT_AKS } from './sources/microsoft-aks.ts';
import { MOPPEL } from './sources/moppel.ts';
import { NIDMGH } from './sources/nidmgh.ts';
import { PERCONA } from './sources/percona.ts';
import { PG_RAFT } from './sources/pg-raft.ts';
import { SERVERSCAMP } from './sources/serverscamp.ts';
import { SMITH } from './sources/smith.ts';
import { SNOUTDATA } from './sources/snoutdata.ts';
import { SPARE_CORES } from './sources/spare-cores.ts';
import { SUPABASE } from './sources/supabase.ts';
import { TOMCZAK } from './sources/tomczak.ts';
import { VONDRA } from './sources/vondra.ts';
import { VONNG } from './sources/vonng.ts';
import { ZAMPIERON } from './sources/zampieron.ts';

export type { Benchmark };

export type Half = 'fitted' | 'held-out';

export interface CloudPoint extends Published {
  readonly half: Half;
}

/** The publishers whose results guided the model. All others are held out. */
const FITTED: readonly string[] = [
  'Spare Cores',
  'ServersCamp',
  'Vondra',
  'ClickHouse',
  'Antvirf',
  'Vonng',
  'snoutdata',
  'gnosia93',
];

const SOURCES = [
  SPARE_CORES,
  SERVERSCAMP,
  VONDRA,
  CLICKHOUSE,
  ANTVIRF,
  VONNG,
  ANDREZC98,
  ARSENVLAD,
  BARTOLINI,
  BENCHANT,
  CLOUDLOGICS,
  DIGOAL,
  GNOSIA93,
  KANDA,
  KIRANSABNE04,
  MICROSOFT_AKS,
  MOPPEL,
  NIDMGH,
  PERCONA,
  PG_RAFT,
  SMITH,
  SNOUTDATA,
  SUPABASE,
  TOMCZAK,
  ZAMPIERON,
];

export const CLOUD_POINTS: readonly CloudPoint[] = SOURCES.flat().map((point) => ({
  ...point,
  half: FITTED.includes(point.benchmark.publisher) ? 'fitted' : 'held-out',
}));
