/**
 * The project's own parsers, given damaged input: each returns or reports a problem inside the
 * text, and none throws anything else. FUZZ_CASES and FUZZ_SEED select other inputs.
 */
import { expect, test } from 'vitest';
import { choicesOf } from '../../scripts/fuzz/draw-case.ts';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { ImportError } from '../../src/import/reader.ts';
import { parseFormula } from '../../src/postgres/guc/settings-formula.ts';
import { parseStandbyNames } from '../../src/replication/standby-names.ts';
import { loadScenario } from '../../src/run/load.ts';
import { evaluate, parseComparison } from '../../src/scenario/checks/expression.ts';
import * as units from '../../src/scenario/units.ts';
import { lexStatement } from '../../src/sql/compile/lex.ts';
import { loadParser } from '../../src/sql/parse/parser.ts';
import { scriptItems } from '../../src/sql/parse/psql-script.ts';
import { parseScript } from '../../src/sql/script/parse.ts';
import { Refusal } from '../../src/sql/script/problem.ts';
import { oneOf } from '../../src/testing/choices.ts';
import { importTexts } from '../import/harness.ts';
import { strays } from '../scenario/support.ts';
import { mutate } from './mutate.ts';
import * as samples from './parser-samples.ts';

const { FUZZ_CASES = '1000', FUZZ_SEED = lawSeed(1) } = process.env;

await loadParser();

/** Throws if the parser mishandles the text. */
type Check = (text: string) => unknown;

/** `cost` divides the number of cases, for parsers that are reached through a whole scenario. */
function fuzz(name: string, valid: readonly string[], check: Check, cost = 1): void {
  test(name, { timeout: 0 }, async () => {
    const choices = choicesOf(`${name}/${FUZZ_SEED}`);
    const words = valid.join(' ').split(/\s+/);
    const failures = new Map<string, string>();
    for (let left = Number(FUZZ_CASES) / cost; left > 0; left--) {
      const text = mutate(choices, oneOf(choices, valid), words);
      try {
        await check(text);
      } catch (thrown) {
        const where = String((thrown as Error).stack)
          .split('\n', 3)
          .join('\n');
        failures.set(where, text.replace(/(.{1,9}?)\1{20,}/gs, '$1$1$1…'));
      }
    }
    expect([...failures]).toEqual([]);
  });
}

function expectInside(text: string, offset: number): void {
  expect(offset >= 0 && offset <= text.length, 'the offset is inside the text').toBe(true);
}

fuzz('pgbench scripts', samples.SCRIPTS, (text) => {
  const parsed = parseScript(text, 1);
  if (!parsed.ok) for (const { offset } of parsed.problems) expectInside(text, offset);
});

fuzz('the lexer of planned statements', [samples.PSQL_SCRIPT, ...samples.SCRIPTS], (text) => {
  try {
    lexStatement(text, text.indexOf('\n') + 1);
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
    expectInside(text, thrown.offset);
  }
});

fuzz('psql scripts', [samples.PSQL_SCRIPT], (script) => [...scriptItems(script)]);

fuzz('comparisons', ['latency.write.p99 < 20ms', '(a.b + 2) * -c / 50% >= 1.5k - 8GB'], (text) => {
  const parsed = parseComparison(text);
  if (parsed.ok) evaluate(parsed.comparison, () => 1);
  else expectInside(text, parsed.error.offset);
});

fuzz('units', ['1.5s', '2 min', '8GB', '10Gbit', '100MB/s', '5k/s', '20%', '1e3'], (text) => {
  const { parseDuration, parseSize, parseBandwidth, parseThroughput } = units;
  const others = [units.parseRate, units.parseCount, units.parseFraction];
  for (const parse of [parseDuration, parseSize, parseBandwidth, parseThroughput, ...others]) {
    const parsed = parse(text);
    if (parsed.ok) expect(Number.isFinite(parsed.value), parse.name).toBe(true);
  }
});

const FORMULAS = [
  'LEAST({DBInstanceClassMemory/9531392},5000)',
  'GREATEST(log(DBInstanceVCPU*2),8)',
];
fuzz('RDS formulas', FORMULAS, parseFormula);

fuzz(
  'synchronous_standby_names',
  ['ANY 2 (a, "b""c", *)', 'FIRST 1 (a)', 'a, b'],
  parseStandbyNames,
);

/** Loads a scenario with the text in one place; every problem must lie inside the file. */
const within =
  (sections: (text: string) => object): Check =>
  (text) => {
    const workload = { pgbench: { scale: 1 }, clients: { app: {} } };
    const servers = { pg1: {}, pg2: { standby_of: 'pg1' } };
    const file = JSON.stringify({ servers, workload, ...sections(text) }, null, 1);
    expect(strays(file, loadScenario(file))).toEqual([]);
  };

const IN_SCENARIOS: Record<string, [readonly string[], (text: string) => object]> = {
  'postgresql.conf and SHOW ALL': [
    [samples.POSTGRESQL_CONF, samples.SHOW_ALL],
    (postgresql) => ({ postgresql }),
  ],
  'setting values': [
    [...FORMULAS, '128MB', '0x10'],
    (value) => ({ postgresql: { max_connections: value, shared_buffers: value } }),
  ],
  pg_hba: [[samples.PG_HBA], (pg_hba) => ({ servers: { pg1: { pg_hba } } })],
  'HAProxy server options': [
    ['inter 3s fall 3 on-marked-down shutdown-sessions', 'up 50% maxconn:20'],
    (line) => ({
      haproxy: line.includes('%') ? { 'agent-check': line } : { 'default-server': line },
    }),
  ],
  PGOPTIONS: [
    ['-c statement_timeout=5s --work_mem=8MB -c search_path=a\\ b'],
    (options) => ({ workload: { pgbench: {}, clients: { app: { options } } } }),
  ],
};

for (const [name, [valid, sections]] of Object.entries(IN_SCENARIOS)) {
  fuzz(`${name} in a scenario`, valid, within(sections), 4);
}

const IMPORTED = {
  'haproxy.cfg': samples.HAPROXY_CFG,
  'patroni.yml': samples.PATRONI_YML,
  'cluster.yaml': samples.CLUSTER_MANIFEST,
  'compose.yaml': samples.COMPOSE,
  'postgresql.conf': samples.POSTGRESQL_CONF,
  'show-all.txt': samples.SHOW_ALL,
  'settings.csv': samples.SETTINGS_CSV,
  'statements.csv': samples.STATEMENTS_CSV,
  'dump.sql': samples.PSQL_SCRIPT,
};

for (const [name, valid] of Object.entries(IMPORTED)) {
  const check: Check = (text) =>
    importTexts({ [name]: text }).catch((thrown) => {
      if (!(thrown instanceof ImportError)) throw thrown;
      expect(thrown.message.startsWith(name), 'the error names the file').toBe(true);
    });
  fuzz(`importing ${name}`, [valid], check, 4);
}

test('the undamaged samples are accepted', async () => {
  for (const script of samples.SCRIPTS) expect(parseScript(script, 1)).toMatchObject({ ok: true });
  for (const [name, text] of Object.entries(IMPORTED)) await importTexts({ [name]: text });
});
