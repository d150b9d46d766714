/**
 * Reads the members of etcd from `etcdctl member list`, and its members and timing from its own
 * configuration: YAML, an environment file, or the flags in a systemd unit.
 */
import { etcd } from '../../../components/stores/etcd.ts';
import { parseSetting } from '../../../postgres/guc/settings.ts';
import { ETCD_KEYS } from '../../../unmodelled/dcs.ts';
import type { Draft, DraftMap } from '../../draft.ts';
import { type FactReader, ImportError, type SourceFile } from '../../reader.ts';
import { addressesIn } from '../addresses.ts';
import { documentsOf, isScalar, isYamlWith, jsonValuesOf, listAt, textAt } from '../documents.ts';
import { classified, reportUnread } from '../unread-keys.ts';
import type { DcsRoster, Voter } from './voters.ts';

const YAML = /^(?:initial-cluster|listen-(?:peer|client)-urls|advertise-client-urls):/m;
const VARIABLE = /^[ \t]*(?:export |Environment="?)?ETCD_([A-Z0-9_]+)[ \t]*=[ \t]*(.*)/gm;
const UNIT = /^ExecStart=.*\betcd(?:\s|$)/m;
const LISTED = /^[| ]*[0-9a-f]{8,16}(?:, | +\| +)(?:un)?started\b|^[0-9a-f]{8,16}: name=/m;
const JSON_LIST = /^\s*\{\s*"header":[\s\S]*"peerURLs"/;

export interface EtcdFile extends DcsRoster {
  /** All options of a configuration, by the names of their flags. */
  readonly given: DraftMap;
}

export const etcdReader: FactReader<EtcdFile> = {
  kind: "etcd's configuration or member list",
  recognizes(file) {
    const head = file.text.slice(0, 20_000);
    const isEnvironment = head.search(VARIABLE) >= 0 && /ETCD_(?:INITIAL|LISTEN|ADVERT)/.test(head);
    return isEnvironment || isYamlWith(file, YAML) || UNIT.test(head) || isList(head);
  },
  read(file) {
    if (!isList(file.text)) return [readConfiguration(file)];
    const voters = JSON_LIST.test(file.text) ? votersInJson(file) : votersInLines(file.text);
    if (voters.length === 0) throw new ImportError(file.name, 'lists no voting member of etcd');
    return [{ source: file.name, voters, isLive: true, settings: {}, given: {} }];
  },
};

function isList(text: string): boolean {
  return LISTED.test(text.slice(0, 1000)) || JSON_LIST.test(text);
}

function readConfiguration(file: SourceFile): EtcdFile {
  const { name: source } = file;
  const given = isYamlWith(file, YAML) ? (documentsOf(file)[0] ?? {}) : optionsIn(file.text);
  const settings: DraftMap = {};
  for (const fact of etcd.facts) {
    const value = given[fact.name];
    if (isScalar(value) && parseSetting(fact, value).ok) settings[fact.name] = value;
  }
  const voters = votersIn(textAt(given, 'initial-cluster'));
  return { source, voters, isLive: false, settings, given };
}

/** Notes the options that the scenario does not get. */
export function reportEtcdOptions({ source, settings, given }: EtcdFile, draft: Draft): void {
  const rest = Object.entries(given).filter(
    ([key, value]) => key !== 'initial-cluster' && !(key in settings) && value !== null,
  );
  reportUnread(draft.notes, source, classified(rest, ETCD_KEYS));
}

/** Returns the variables and flags of a file by the names of the flags. */
function optionsIn(text: string): DraftMap {
  const plain = (value: string) => value.replace(/\s+#.*|["'\\]/g, '').trim();
  const joined = text.replace(/^[ \t]*#.*/gm, '').replace(/\\\n/g, ' ');
  const command = /^ExecStart=\S.*/m.exec(joined)?.[0] ?? '';
  return Object.fromEntries([
    ...[...joined.matchAll(VARIABLE)].map(([, name, value]) => [
      name!.toLowerCase().replaceAll('_', '-'),
      plain(value!),
    ]),
    ...[...command.matchAll(/ --([a-z0-9-]+)(?:[= ]+([^\s-]\S*))?/g)].map(([, name, value]) => [
      name,
      plain(value ?? 'true'),
    ]),
  ]);
}

/** Reads `name=URL,name=URL`. A member with several URLs is named once for each. */
function votersIn(initialCluster: string): Voter[] {
  const pairs = [...initialCluster.matchAll(/([^=,\s]+)=([^,\s]+)/g)];
  return [...new Set(pairs.map(([, name]) => name!))].map((name) => ({
    name,
    addresses: addressesIn(pairs.filter((pair) => pair[1] === name).map((pair) => pair[2])),
  }));
}

/** A learner has no vote. Its line ends in `true`, as that of version 2's leader does too. */
function votersInLines(text: string): Voter[] {
  const lines = text.split('\n').filter((line) => LISTED.test(line));
  return lines
    .filter((line) => !/[,|] +true[ |]*$/.test(line))
    .map((line) => ({
      name: /(?:started[ ,|]+|name=)([\w.-]+)(?![\w.:-])/.exec(line)?.[1] ?? '',
      addresses: addressesIn(line.match(/https?:\/\/[^\s,|]+/g)),
    }));
}

function votersInJson(file: SourceFile): Voter[] {
  return listAt(jsonValuesOf(file)[0], 'members')
    .filter((member) => member['isLearner'] !== true)
    .map((member) => ({
      name: textAt(member, 'name'),
      addresses: addressesIn([member['peerURLs'], member['clientURLs']].flat()),
    }));
}
