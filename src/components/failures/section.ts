/** The `drill` section: requirements, and the rates that replace the assumed ones. */

import { z } from 'zod';
import type { Nanoseconds } from '../../kernel/time.ts';
import {
  amount,
  duration,
  fraction,
  oneOrMore,
  optional,
  section,
  size,
  text,
  throughput,
  word,
} from '../../scenario/schema/values.ts';
import type { Component } from '../component.ts';
import {
  DEFAULT_RESPONSE,
  FAILURE_KINDS,
  FAILURE_RATES,
  type FailureKind,
  type FailureRate,
  type Range,
} from './kinds.ts';
import { siteLossOf } from './site-loss.ts';

const rate = section('a failure rate', {
  per_year: optional(amount, 'how often it happens to each part in a year; default as assumed'),
  lasts: optional(
    duration,
    'the time until the cause is gone, after the response of a person if it needs one; default ' +
      'as assumed',
  ),
  source: optional(text, 'where the figures come from'),
});

const rates = section(
  'failure rates',
  Object.fromEntries(FAILURE_KINDS.map((kind) => [kind, optional(rate, FAILURE_RATES[kind].doc)])),
);

const objectives = (of: string) => ({
  rto: optional(duration, `the longest downtime that ${of} may cause`),
  rpo: optional(duration, `the age of the oldest commit that ${of} may lose; 0 allows no loss`),
});

/** From the smallest. Whatever must survive one of them must also survive those before it. */
export const SURVIVABLE = ['host', 'zone', 'region'] as const;

export type Survivable = (typeof SURVIVABLE)[number];

const survival = section('survive', {
  loss: optional(
    word(...SURVIVABLE, 'site'),
    'the largest part that may be lost for good, where a site is a region of your own, ' +
      'or else a zone; default zone',
  ),
  ...objectives('this failure or a smaller one'),
});

const sections = {
  drill: optional(
    section('drill', {
      ...objectives('a single failure other than a disaster'),
      disaster: optional(
        section('disaster', objectives('a disaster')),
        'the requirements for the loss of a region or of every server, and for a mistaken DELETE',
      ),
      survive: optional(survival, 'the permanent loss from which the cluster must recover'),
      availability: optional(
        fraction,
        'the least expected availability over a year; `pgherd size` also requires it',
      ),
      accept: optional(
        oneOrMore(z.string()),
        'known risks, by kind (disk-full) or id (host:pg1), to which `rto`, `rpo` and `slo` do ' +
          'not apply; they still count in the year. A full disk includes the archive-outage ' +
          'and abandoned-slot that fill it',
      ),
      response: optional(
        duration,
        "the time from a failure to a person's first command; default that of `on_call`, or " +
          '10min to 30min',
      ),
      lag: optional(
        duration,
        'the most that an asynchronous standby is behind when a person promotes it or it takes ' +
          'over in another region; default 5s, or 60s if it streams from far away',
      ),
      data_size: optional(
        size,
        "the size of each cluster's data, for restores and free space; default that of the " +
          'tables, or half of the disk if they are placeholders, or 50GB if it has no `size`',
      ),
      wal_rate: optional(
        throughput,
        "each cluster's WAL at the peak, for replay and the time until a disk is full; default " +
          'that of the workload, or 200kB/s if it is a placeholder',
      ),
      rates: optional(rates, 'your own figures, by kind of failure'),
    }),
    'requirements and failure rates for `pgherd drill`; a run ignores them',
  ),
};

export interface Objectives {
  readonly rto: Nanoseconds | null;
  readonly rpo: Nanoseconds | null;
}

export interface Survival extends Objectives {
  readonly loss: Survivable;
}

export interface DrillSettings extends Objectives {
  readonly survive: Survival | null;
  readonly disaster: Objectives;
  readonly availability: number | null;
  readonly accept: readonly string[];
  readonly response: Nanoseconds | null;
  readonly lag: Nanoseconds | null;
  readonly dataBytes: number | null;
  readonly walBytesPerSecond: number | null;
  /** Only the figures that the file changes. */
  readonly rates: Readonly<Partial<Record<FailureKind, Partial<FailureRate>>>>;
}

const exactly = (value: number): Range => [value, value, value];

export const drill: Component<typeof sections, { readonly drill: DrillSettings | null }> = {
  wiring: { section: 'drill', outlastsDesign: true },
  sections,
  page: 'high-availability.md',
  arbitrary: { sections: (draw) => (draw.onceIn(20) ? { drill: { rto: '1min' } } : {}) },
  resolve(resolving) {
    const { context } = resolving;
    const given = context.file.drill;
    if (given === undefined) return { drill: null };
    const { rto = null, rpo = null, availability = null, accept = [], response = null } = given;
    const own = FAILURE_KINDS.flatMap((kind) => {
      const { per_year: perYear, lasts, source } = given.rates?.[kind] ?? {};
      if (perYear === undefined && lasts === undefined) return [];
      const changed = {
        ...(perYear !== undefined && { perYear: exactly(perYear) }),
        ...(lasts !== undefined && { lasts: exactly(lasts) }),
        ...((source ?? perYear) !== undefined && { source: source ?? 'the scenario' }),
      };
      return [[kind, changed]];
    });
    const disaster = { rto: given.disaster?.rto ?? null, rpo: given.disaster?.rpo ?? null };
    const loss = given.survive?.loss ?? 'zone';
    const survive = given.survive
      ? {
          loss: loss === 'site' ? siteLossOf(resolving) : loss,
          rto: given.survive.rto ?? null,
          rpo: given.survive.rpo ?? null,
        }
      : null;
    const required = { rto, rpo, disaster, survive, availability, accept };
    const { data_size: dataBytes = null, wal_rate: walBytesPerSecond = null } = given;
    if (dataBytes === 0) context.findings.problem(['drill', 'data_size'], 'must be above 0');
    return {
      drill: {
        ...required,
        response,
        lag: given.lag ?? null,
        dataBytes,
        walBytesPerSecond,
        rates: Object.fromEntries(own),
      },
    };
  },
};

/** Returns the response time that a scenario gives in its `drill` section, or `otherwise`. */
export function responseIn(settings: DrillSettings | null, otherwise = DEFAULT_RESPONSE): Range {
  return settings?.response == null ? otherwise : exactly(settings.response);
}
