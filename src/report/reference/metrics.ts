import { definitionOf, FAMILIES, METRICS } from '../../measure/catalog.ts';
import { type MetricDefinition, SUFFIXES } from '../../measure/family.ts';
import { SUBJECT_KINDS } from '../../measure/subjects.ts';
import { byTopic, type Entry, type Listing, sentence } from './listing.ts';

const SCOPES = [
  ['transactions.<transaction>.', 'transaction'],
  ['clients.<clients>.', 'client group'],
] as const;

const ofServers = (names: string) => new RegExp(`^servers\\.<server>\\.\\{?(${names})`);

/** Matches the names of `metrics`, as the reference lists them. */
const oneOf = (metrics: readonly MetricDefinition[]) =>
  new RegExp(`^(${metrics.map(({ name }) => name.replace(/[.{}]/g, '\\$&')).join('|')})$`);

const TOPICS: readonly (readonly [string, RegExp])[] = [
  [
    'Throughput, latency and errors',
    /^(transactions|clients|throughput|latency|errors|retries|connect|waits)/,
  ],
  ['Durability and consistency', /^(commits|anomalies|reads)/],
  ['Availability and failover', /^\{?(outage|avail|failover|switchover|promot|split_brain|store)/],
  ['Fencing and redundancy', /^(fencing|leader_key|redundancy)/],
  ...FAMILIES.flatMap(({ topic, metrics }) => (topic ? [[topic, oneOf(metrics)] as const] : [])),
  ['Cost and alerts', /^(cost|alerts)/],
  ['Servers: replication', ofServers('replication|startup|conflicts|slots|semi|basebackup|rewind')],
  ['Servers: WAL and checkpoints', ofServers('wal|checkpoints|archiver')],
  ['Servers: tables and vacuum', ofServers('tables|autovacuum|xmin')],
  ['Servers: Patroni', ofServers('patroni')],
  ['Servers: resources and sessions', /^servers\./],
];

/** Every metric. One that also exists per transaction or client group is listed once. */
export function metricListing(): Listing {
  const names = new Set(METRICS.map(({ name }) => name));
  const listedAs = (name: string) => {
    const [prefix = ''] = SCOPES.find(([each]) => name.startsWith(each)) ?? [];
    return names.has(name.slice(prefix.length)) ? name.slice(prefix.length) : name;
  };
  const listed = METRICS.filter(({ name }) => listedAs(name) === name);
  return {
    noun: 'metric',
    columns: ['Unit', 'Kind'],
    groups: byTopic(
      listed.map((metric) => entryOf(metric, names)),
      TOPICS,
      'Other metrics',
    ),
    notes: [
      '`{a,b}` stands for each of the words, and `<server>` for any name of that kind. Prefix a ' +
        'metric with `transactions.NAME.` or `clients.NAME.` where it is also measured per ' +
        'transaction or client group.',
      `A distribution needs one of the suffixes ${suffixes('distribution')}. A gauge is a value ` +
        `over time and needs one of ${suffixes('gauge')}. Example: \`latency.write.p99 < 20ms\`.`,
      `A check may name only objects that the scenario has. ${Object.entries(SUBJECT_KINDS)
        .map(([placeholder, { naming }]) => `\`<${placeholder}>\` is ${naming}.`)
        .join(' ')}`,
    ],
    resolve(term) {
      const definition = definitionOf(term) ?? definitionOf(`${term}.mean`);
      return definition === null ? undefined : listedAs(definition.name);
    },
  };
}

function suffixes(kind: MetricDefinition['kind']): string {
  return SUFFIXES[kind].map((suffix) => `\`.${suffix}\``).join(', ');
}

function entryOf({ name, unit, kind, doc }: MetricDefinition, all: ReadonlySet<string>): Entry {
  const scopes = SCOPES.filter(([prefix]) => all.has(prefix + name)).map(([, scope]) => scope);
  const also = scopes.length === 0 ? '' : ` Also per ${scopes.join(' and ')}.`;
  return { name, values: [unit, kind], description: sentence(doc) + also, aliases: expand(name) };
}

/** Expands `a.{b,c}` to `a.b` and `a.c`. */
function expand(name: string): string[] {
  const choice = /\{([^}]*)\}/.exec(name);
  if (choice === null) return [name];
  return choice[1]!.split(',').flatMap((word) => expand(name.replace(choice[0], word)));
}
