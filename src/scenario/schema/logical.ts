import { duration, flag, name, named, oneOrMore, section, text, word } from './values.ts';

/** The section about logical replication: each entry is a publication with its subscriptions. */

const cutover = section('a cutover', {
  at: duration.describe(
    'when the publisher is shut down permanently; the shutdown waits for its subscribers to ' +
      'catch up',
  ),
  sequences: flag
    .optional()
    .describe('whether the subscribers’ sequences are advanced (setval) first; default off'),
});

const publication = section('a publication', {
  publisher: name.describe(
    'the publishing server; after a failover, the new primary of its cluster',
  ),
  subscribers: oneOrMore(name).describe(
    'the subscribing servers, each the primary of another cluster',
  ),
  tables: oneOrMore(text).optional().describe('the published tables; default all'),
  publish: oneOrMore(word('insert', 'update', 'delete'))
    .optional()
    .describe('default: all three'),
  replica_identity_full: oneOrMore(text)
    .optional()
    .describe('tables with REPLICA IDENTITY FULL, whose rows are matched on all columns'),
  starts: duration
    .optional()
    .describe('when CREATE SUBSCRIPTION runs; by default the subscription already exists'),
  copy_data: flag
    .optional()
    .describe(
      'with `starts`: whether the subscriber’s tables start empty and are copied; default on',
    ),
  streaming: word('off', 'on', 'parallel')
    .optional()
    .describe(
      'whether large transactions are streamed before they commit; default parallel on ' +
        'version 18 subscribers',
    ),
  two_phase: flag.optional(),
  synchronous_commit: text
    .optional()
    .describe('synchronous_commit of the apply workers; default off'),
  disable_on_error: flag
    .optional()
    .describe('disable the subscription after its first error; default off'),
  origin: word('any', 'none')
    .optional()
    .describe('none: publish only changes made by the publisher’s own clients'),
  connect_timeout: duration
    .optional()
    .describe('timeout of each connection attempt to the publisher; default: the TCP timeout'),
  failover: flag
    .optional()
    .describe('synchronize the slot to standbys that have sync_replication_slots (17 and later)'),
  slot_copies: duration
    .optional()
    .describe(
      'how often an HA manager copies the slot to standbys, as Patroni does every loop_wait',
    ),
  slot_recreated: duration
    .optional()
    .describe('delay after a promotion before a missing slot is recreated'),
  cutover: cutover.optional(),
}).describe('a publication and its subscriptions');

export const logical = named(publication);
