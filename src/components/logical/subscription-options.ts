/**
 * Negotiates subscription options across versions, as in an upgrade by logical replication
 * (worker.c: set_stream_options). The subscriber's version decides the syntax and defaults of
 * CREATE SUBSCRIPTION; options that the publisher is too old for are silently not requested.
 */
import type { LogicalSpec } from './spec.ts';

/** The version that introduced each CREATE SUBSCRIPTION option. */
const SINCE = {
  streaming: 14,
  disable_on_error: 15,
  origin: 16,
  failover: 17,
} as const;

/** `streaming` was a Boolean until 16 added `parallel`, which became the default in 18. */
const PARALLEL = 16;
const PARALLEL_BY_DEFAULT = 18;

type Streaming = 'off' | 'on' | 'parallel';

/** Returns the effective options for the given publisher and subscriber major versions. */
export function agreedOptions(spec: LogicalSpec, publisher: number, subscriber: number) {
  const byDefault = subscriber >= PARALLEL_BY_DEFAULT ? 'parallel' : 'off';
  const wanted = spec.streaming ?? byDefault;
  let streaming: Streaming = wanted;
  if (publisher < SINCE.streaming) streaming = 'off';
  else if (publisher < PARALLEL && wanted === 'parallel') streaming = 'on';
  const origin = publisher < SINCE.origin ? ('any' as const) : spec.origin;
  return { streaming, origin };
}

/** Returns the options that this subscriber version rejects, each with its error message. */
export function unknownOptions(
  spec: LogicalSpec,
  subscriber: number,
): [name: string, why: string][] {
  const { streaming, disableOnError, origin, isFailover } = spec;
  const given: Readonly<Record<keyof typeof SINCE, boolean>> = {
    streaming: streaming !== null,
    disable_on_error: disableOnError,
    origin: origin !== 'any',
    failover: isFailover,
  };
  const names = Object.keys(SINCE) as (keyof typeof SINCE)[];
  const unknown = names.filter((name) => given[name] && subscriber < SINCE[name]);
  const found = unknown.map((name): [string, string] => {
    return [
      name,
      `unrecognized subscription parameter: "${name}"; it requires version ${SINCE[name]}`,
    ];
  });
  if (streaming !== 'parallel' || subscriber < SINCE.streaming || subscriber >= PARALLEL) {
    return found;
  }
  return [...found, ['streaming', `streaming requires a Boolean value before version ${PARALLEL}`]];
}
