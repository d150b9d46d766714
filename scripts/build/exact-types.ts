/** Generates the package's declarations for `src/scenario/exact-types.ts`. */

/** Imports a module by its path in `src`, without the extension. */
export type Load = (path: string) => Promise<unknown>;

type Catalog = typeof import('../../src/measure/catalog.ts');
type Errors = typeof import('../../src/measure/metrics/clients/errors.ts');
type WaitMetrics = typeof import('../../src/measure/metrics/server/waits.ts');
type Waits = typeof import('../../src/postgres/waits.ts');
type Settings = typeof import('../../src/postgres/guc/settings.ts');
type Units = typeof import('../../src/scenario/units.ts');
type JsonSchema = typeof import('../../src/run/json-schema.ts');

export async function exactTypes(load: Load): Promise<string> {
  const { LITERAL_UNITS } = (await load('scenario/units')) as Units;
  const { scenarioJsonSchema } = (await load('run/json-schema')) as JsonSchema;
  return [
    '// Generated from the metric catalog and the scenario schema.',
    ...metricTypes(await metricPatterns(load)),
    `export type LiteralUnit = ${literals(LITERAL_UNITS)};`,
    ...scenarioTypes(scenarioJsonSchema()),
    'export {};\n',
  ].join('\n');
}

/** Returns every metric's name, with placeholders only for the names that a scenario chooses. */
async function metricPatterns(load: Load): Promise<string[]> {
  const { metricNames } = (await load('measure/catalog')) as Catalog;
  const { ALL_STATES } = (await load('measure/metrics/clients/errors')) as Errors;
  const { waitEventName } = (await load('measure/metrics/server/waits')) as WaitMetrics;
  const { WAIT_EVENTS } = (await load('postgres/waits')) as Waits;
  const { POSTGRES_VERSIONS } = (await load('postgres/guc/settings')) as Settings;
  const waits = POSTGRES_VERSIONS.flatMap((version) =>
    WAIT_EVENTS.map((event) => `waits.${waitEventName(event, version)}`),
  );
  const names = metricNames({ sqlstates: ALL_STATES }).filter((name) => !name.startsWith('waits.'));
  return [...new Set([...names, ...waits])];
}

function literals(values: readonly unknown[]): string {
  return values.map((each) => JSON.stringify(each)).join(' | ');
}

/** Groups the names by their start, up to the last placeholder, which keeps each union small. */
function metricTypes(patterns: readonly string[]): string[] {
  const groups = new Map<string, string[]>();
  for (const pattern of patterns) {
    const start = pattern.slice(0, pattern.lastIndexOf('>') + 1);
    groups.set(start, [...(groups.get(start) ?? []), pattern.slice(start.length)]);
  }
  const types = [...groups].map(([start, ends]) =>
    start === ''
      ? literals(ends)
      : `\`${start.replace(/<\w+>/g, `\${string}`)}\${${literals(ends)}}\``,
  );
  const names = types.map((_, i) => `Metrics${i}`);
  const records = names.map((name) => `{ readonly [name in ${name}]: number }`);
  return [
    ...types.map((type, i) => `type ${names[i]} = ${type};`),
    '/** The name of a metric. Any name is accepted for a server, a client group and the like. */',
    `export type MetricName = ${names.join(' | ')};`,
    `export type MetricValues = ${records.join(' & ')};`,
  ];
}

/** The keywords of JSON Schema that decide a type. */
interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  /** The forms besides a Boolean, of a value for which editors are to offer no Booleans. */
  readonly else?: Schema;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly propertyNames?: Schema;
  readonly patternProperties?: object;
  readonly additionalProperties?: Schema | boolean;
}

function scenarioTypes(root: Schema): string[] {
  const shared = Object.entries(root.$defs ?? {});
  return [
    ...shared.map(([name, schema]) => `type ${name} = ${typeOf(schema)};`),
    `export type ScenarioSections = ${typeOf(root)};`,
  ];
}

function typeOf(schema: Schema): string {
  const { $ref, type = 'unknown', anyOf = schema.oneOf } = schema;
  if ($ref !== undefined) return $ref.slice($ref.lastIndexOf('/') + 1);
  if ('const' in schema) return literals([schema.const]);
  if (schema.enum) return literals(schema.enum);
  if (schema.else?.type) return `boolean | ${typeOf(schema.else)}`;
  if (anyOf) return anyOf.map(typeOf).join(' | ');
  const forms = [type].flat().map((each) => {
    if (each === 'object') return objectType(schema);
    if (each === 'array') return `readonly (${typeOf(schema.items ?? {})})[]`;
    return each === 'integer' ? 'number' : each;
  });
  return forms.join(' | ');
}

function objectType(schema: Schema): string {
  const { properties, required = [], propertyNames, additionalProperties: others = true } = schema;
  const rest = typeof others === 'boolean' ? (others ? 'unknown' : 'never') : typeOf(others);
  const keys = Object.entries(properties ?? {}).map(([key, value]) => {
    const doc = value.description ? `/** ${value.description.replaceAll('*/', '* /')} */\n` : '';
    const type = required.includes(key) ? `: ${typeOf(value)}` : `?: ${typeOf(value)} | undefined`;
    return `${doc}readonly ${JSON.stringify(key)}${type};`;
  });
  if (keys.length === 0) {
    const names = propertyNames ? typeOf(propertyNames) : 'string';
    return `{ readonly [key in ${names}]?: ${rest} | undefined }`;
  }
  // The only pattern in the schema is that of an extension's settings, which have a dot.
  if (schema.patternProperties) keys.push(`readonly [key: \`\${string}.\${string}\`]: unknown;`);
  if (others !== false) keys.push('readonly [key: string]: unknown;');
  return `{\n${keys.join('\n')}\n}`;
}
