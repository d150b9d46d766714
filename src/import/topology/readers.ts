import type { Reader } from '../reader.ts';
import { awsReader } from './aws/reader.ts';
import { composeReader } from './compose.ts';
import { haproxyReader } from './haproxy.ts';
import { manifestReader } from './kubernetes/manifests.ts';
import { patroniReader } from './patroni.ts';
import { pgbouncerReader } from './pgbouncer.ts';

/** The readers of files that describe servers, failover and routing, in the order they run. */
export const TOPOLOGY_READERS: readonly Reader[] = [
  awsReader,
  manifestReader,
  composeReader,
  patroniReader,
  haproxyReader,
  pgbouncerReader,
];
