/** The `faults` and `hunt` sections. */
import { z } from 'zod';
import {
  type Definitions,
  FAULT_NAMES,
  FAULTS,
  type FaultKind,
} from '../../components/faults/catalog.ts';
import { targetNames } from '../../components/faults/definition.ts';
import { count, duration, law, optional, refuse, section, text, withCandidates } from './values.ts';

const optionalKinds = Object.fromEntries(
  FAULTS.map(({ kind, schema }) => [kind, schema.optional()]),
) as { [Kind in FaultKind]: z.ZodOptional<Definitions[Kind]['schema']> };

const KEYS = ['at', 'when', 'for', ...FAULT_NAMES];

export const fault = z
  .strictObject(
    {
      at: optional(
        law,
        'when the fault starts, from the start of the run; a distribution gives a random time',
      ),
      when: optional(
        section('when', {
          event: text.describe('the name of the event, such as txn.acknowledged'),
          count: optional(count(1), 'which occurrence of the event starts the fault; default 1'),
        }),
        'start the fault at an event, instead of `at`',
      ),
      for: optional(
        duration,
        'how long the fault lasts, if it can be undone; default until the end of the run',
      ),
      ...optionalKinds,
    },
    {
      error: (issue) =>
        issue.code === 'unrecognized_keys'
          ? withCandidates('is not a kind of fault', KEYS)
          : 'a fault is written as {at: 60s, crash: pg1}',
    },
  )
  .transform((given, context) => {
    const kinds = FAULT_NAMES.filter((kind) => given[kind] !== undefined);
    if (kinds.length === 0 && context.issues.length > 0) return z.NEVER; // already reported
    if (kinds.length === 0) return refuse(context, given, 'needs a fault, such as crash: pg1');
    if (kinds.length > 1)
      return refuse(context, given, `has ${kinds.length} faults; write one per entry`);
    if ((given.at === undefined) === (given.when === undefined))
      return refuse(context, given, 'needs exactly one of `at` (a time) and `when` (an event)');
    return { ...given, kind: kinds[0]! };
  });

export const faults = z.array(fault).max(10_000);

const kindName = z.enum(FAULT_NAMES as [FaultKind, ...FaultKind[]], {
  error: withCandidates('is not a kind of fault', FAULT_NAMES),
});

/** The search space of `pgherd hunt`. */
export const hunt = section('hunt', {
  faults: optional(
    z
      .array(z.union([kindName, z.partialRecord(kindName, targetNames)]))
      .min(1, 'needs at least one kind of fault'),
    'the kinds of fault to try, each a name or {KIND: allowed targets}; default those ' +
      'that the topology should tolerate',
  ),
  at_most: optional(count(1, 1000), 'the maximum number of faults in one schedule; default 3'),
  duration: optional(
    duration,
    'the simulated time of each trial; default derived from the time that the topology ' +
      'needs to recover',
  ),
});
