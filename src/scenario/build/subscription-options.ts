/**
 * What publisher and subscriber agree upon where their versions differ, as in an upgrade by logical
 * replication (worker.c: set_stream_options). CREATE SUBSCRIPTION is the subscriber's, and so are
 * its defaults; what the publisher is too old for is not asked of it, in silence.
 */
import type { LogicalSpec } from '../logical-model.ts';

/** Since which version CREATE SUBSCRIPTION has an option. */
const SINCE = {
  streaming: 14,
  disable_on_error: 15,
  origin: 16,
  failover: 17,
} as const;

/** streaming = parallel, where it was a Boolean before; the default two versions later. */
const PARALLEL = 16;
const PARALLEL_BY_DEFAULT = 18;

type Streaming = 'off' | 'on' | 'parallel';

/** What the options come to between a publisher and a subscriber of these major versions. */
export function agreedOptions(spec: LogicalSpec, publisher: number, subscriber: number) {
  const byDefault = subscriber >= PARALLEL_BY_DEFAULT ? 'parallel' : 'off';
  const wanted = spec.streaming ?? byDefault;
  let streaming: Streaming = wanted;
  if (publisher < SINCE.streaming) streaming = 'off';
  else if (publisher < PARALLEL && wanted === 'parallel') streaming = 'on';
  const origin = publisher < SINCE.origin ? ('any' as const) : spec.origin;
  return { streaming, origin };
}

/** Options that a subscriber of this version does not know, each with its own words. */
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
