/**
 * Sorts the fields of a cloud's description into those that are read, those that are harmless,
 * and those that leave a gap. A name matches in any case, with or without underscores, so that
 * one list serves a cloud's API and Terraform. No note quotes a value.
 */

import { type Effect, harmless } from '../../unmodelled/effects.ts';
import { type KeyGroup, KeyTable } from '../../unmodelled/key-table.ts';
import { OF_BACKUPS, OF_MANAGER } from '../../unmodelled/tool-rules.ts';
import { type Draft, type DraftMap, isMap } from '../draft.ts';
import { listOf, type Notes } from '../notes.ts';
import type { LeftoverKind } from '../unread/leftovers.ts';
import { isScalar } from './documents.ts';
import { reportUnread, type UnreadKey } from './unread-keys.ts';

/** A field that gets a warning. Without `usual`, any value that is not empty, off or 0 gets it. */
export interface FieldWarning {
  /** The field's dotted paths, separated by spaces. */
  readonly paths: string;
  /** The values that need no warning. */
  readonly usual?: RegExp;
  /** Continues "FIELD of NAME". */
  readonly says: string;
  /** `none` if the real service is no slower and no less safe for it. */
  readonly kind: LeftoverKind | 'none';
}

export interface FieldList {
  /** The names of the fields that are read, separated by spaces. */
  readonly read: string;
  /** The effects of the other fields, besides those with one of `HARMLESS_WORDS`. */
  readonly table: KeyTable;
  /** The blocks whose own fields are sorted too. */
  readonly blocks?: string;
  readonly warned: readonly FieldWarning[];
}

/** Names, access, encryption, monitoring and the times of past or planned events. */
const HARMLESS_WORDS = wordsOf(`id ids uid arn name names identifier tag tags label labels etag
  annotations link project description type kind kms key encrypted encryption password secret
  username login administrator admin auth authentication identity iam role roles domain directory
  certificate cert ca ssl security subnet vpc network ip ipv6 address addresses dns port endpoint
  fqdn psc public publicly private monitoring insights observability cloudwatch audit activity time
  date window maintenance upgrade version versions license deletion delete protection timeouts`);

/** A field with one of these words is never taken to be harmless without being listed. */
const SAFETY = /backup|retention|replica|failover|standby|zone|multiaz|availab|status|state$/;

export const NOT_RUNNING =
  'shows that it is not in normal service, but it is drilled as if it were';

/** The reasons that the clouds' tables share. */
export const REPORTS: Effect = harmless('it only reports what the other fields cause');
export const OTHER_ENGINE: Effect = harmless('it applies only to other engines');
export const PROVISIONING: Effect = harmless(
  'it applies only while the database is changed or deleted',
);
export const ADD_ON: Effect = harmless('it concerns a feature that takes no part in a transaction');

/** Returns the table of a service, whose unknown fields count as those of an HA manager. */
export function fieldTable(...groups: readonly KeyGroup[]): KeyTable {
  return new KeyTable(
    OF_MANAGER,
    groups.map(([rule, names]) => [rule, plain(names)]),
  );
}

function wordsOf(text: string): ReadonlySet<string> {
  return new Set(text.split(/\s+/).map(plain));
}

function plain(name: string): string {
  return name.replaceAll('_', '').toLowerCase();
}

/** Returns the values at a path, each with the path as the file spells it. Lists are searched. */
function valuesAt(
  node: unknown,
  keys: readonly string[],
  path: string[] = [],
): [string, unknown][] {
  if (keys.length === 0) return [[path.join('.'), node]];
  return [node]
    .flat()
    .filter(isMap)
    .flatMap((map) => Object.entries(map).filter(([key]) => plain(key) === plain(keys[0]!)))
    .flatMap(([key, value]) => valuesAt(value, keys.slice(1), [...path, key]));
}

function isSet(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).some(isSet);
  return isScalar(value) && !/^(?:|0|false|disabled|none)$/i.test(String(value));
}

/** Notes the fields of the database `name` that could change a drill and are not read. */
export function reviewFields(
  record: DraftMap,
  list: FieldList,
  { source, name }: { source: string; name: string },
  notes: Notes,
): void {
  for (const { paths, usual, says, kind } of list.warned) {
    const found = paths.split(/\s+/).flatMap((path) => valuesAt(record, path.split('.')));
    const isUnusual = (value: unknown) =>
      usual ? isScalar(value) && value !== '' && !usual.test(String(value)) : isSet(value);
    const unusual = [...new Set(found.filter(([, value]) => isUnusual(value)).map(([at]) => at))];
    if (unusual.length === 0) continue;
    const what = `${listOf(unusual)} of ${name} ${says}`;
    if (kind === 'none') notes.warning(source, what, 'none');
    else notes.leftOver(source, { kind, name: unusual[0]!, what });
  }
  const unread = otherFields(record, list).map(([field, value]): UnreadKey => {
    const isOfBackups = !list.table.has(plain(field)) && /backup|retention/i.test(field);
    return [field, isOfBackups ? OF_BACKUPS : list.table.effectOf(plain(field), value)];
  });
  // A description has too many harmless fields to list.
  reportUnread(
    notes,
    source,
    unread.filter(([, { gap }]) => gap !== 'none'),
  );
}

/** Returns the fields with a value that are not read, and have no warning or harmless word. */
function otherFields(record: DraftMap, { read, blocks = '', warned }: FieldList) {
  const ofWarnings = warned.map(({ paths }) => paths);
  const listed = wordsOf([read, blocks, ...ofWarnings].join(' ').replaceAll('.', ' '));
  const inner = blocks.split(/\s+/).flatMap((path) => valuesAt(record, path.split('.')));
  const maps = [record, ...inner.flatMap(([, value]) => [value].flat().filter(isMap))];
  const isHarmless = (field: string) =>
    !SAFETY.test(plain(field)) &&
    field
      .split(/_|(?<=[a-z\d])(?=[A-Z])|(?=[A-Z][a-z])/)
      .some((word) => HARMLESS_WORDS.has(plain(word)));
  return maps
    .flatMap((map) => Object.entries(map))
    .filter(([field, value]) => isSet(value) && !listed.has(plain(field)) && !isHarmless(field));
}

/** Warns if the servers of a deployment that is meant to outlast a zone are all in one. */
export function warnOfOneZone(draft: Draft, source: string, servers: readonly string[]): void {
  const zones = new Set(servers.map((name) => draft.get(['servers', name, 'zone'])));
  if (servers.length < 2 || zones.size > 1) return;
  const text = `${listOf(servers)} are all in ${[...zones][0]}, so none outlasts that zone`;
  draft.notes.warning(source, text, 'none');
}
