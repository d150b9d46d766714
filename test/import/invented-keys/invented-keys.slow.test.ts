/** A key or a version that pgherd cannot know leaves a gap in the imported scenario. */
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { importWithAccounts } from '../../../src/import/folder/outcome.ts';
import { ImportError } from '../../../src/import/reader.ts';
import { type Unread, unreadOf } from '../../../src/scenario/unread.ts';
import { importTexts } from '../harness.ts';
import { plantedIn } from './plant.ts';
import { SAMPLES } from './samples.ts';

/** The sections in which any key is harmless, as `SAMPLE: SECTION`, by the reason. */
const FREE_FORM: Readonly<Record<string, RegExp>> = {
  'Patroni only logs, listens or logs in with these':
    /^Patroni: (?:log|ctl|restapi|postgresql\.authentication)/,
  'these only create a cluster or a copy':
    /bootstrap\.(?:initdb|users)|spec\.bootstrap|patroni\.initdb|basebackup$|spec\.users$/,
  "Patroni passes a user's own tags on, and does not act on them": /^Patroni: tags$/,
  'this only names certificates': /peer-transport-security$/,
  'the keys are names that the user chooses':
    /: (?:services|networks|volumes)$|labels$|labelSelector|db\.(?:networks|depends_on)$/,
  "it is another application's service": /services\.app/,
  'these only log, order the start or give addresses':
    /db\.(?:logging|healthcheck|depends_on|networks|ports)|: networks\.|spec\.monitoring$/,
  'the disk and the place of the backups are assumptions':
    /: volumes\.data$|volumes\.volume$|repos\.s3$|barmanObjectStore\.wal$/,
  'a reservation sets no limit, and a further resource is a device':
    /reservations$|spec\.\S*resources\.(?:limits|requests)$/,
  'an operator takes its settings from the spec':
    /^(?:CloudNativePG.*|Crunchy|Percona|Zalando|StackGres): (?:metadata)?$/,
  'the other fields of a parameter only document it': /: ParameterName$/,
  "Terraform's own records describe no database":
    /Terraform: (?:values(?:\.root_module(?:\.resources)?)?)?$/,
};

/** Returns the entries of `unread`; null if the import is refused. */
async function gapsOf(files: Readonly<Record<string, string>>): Promise<Unread[] | null> {
  try {
    const { scenario } = await importWithAccounts({
      ...{ urls: [], name: 'test', schemaFile: null, top: 1, folders: [] },
      ...{ sampleSeconds: null, periodSeconds: null, interrupted: new AbortController().signal },
      check: async () => ({ problems: [], warnings: [] }),
      files: Object.entries(files).map(([name, text]) => ({ name, text })),
    });
    return unreadOf(parse(scenario));
  } catch (error) {
    if (error instanceof ImportError) return null;
    throw error;
  }
}

/** Returns the outcomes that are in doubt only after a change; null if it is refused. */
async function newDoubts(before: readonly Unread[], files: Readonly<Record<string, string>>) {
  const added = (await gapsOf(files))?.filter(
    ({ what }) => !before.some((old) => old.what === what),
  );
  return added?.flatMap(({ affects }) => affects) ?? null;
}

describe.each(Object.entries(SAMPLES))('%s', (sample, { files, affects = [] }) => {
  const [name, text] = Object.entries(files)[0]!;

  test('has a gap for an invented key, unless its section is free-form', async () => {
    const before = (await gapsOf(files))!;
    const wrong: string[] = [];
    for (const [section, planted] of plantedIn(name, text)) {
      const doubts = await newDoubts(before, { ...files, [name]: planted });
      const isFree = Object.values(FREE_FORM).some((each) => each.test(`${sample}: ${section}`));
      if (doubts === null) continue;
      const isRight = isFree
        ? doubts.length === 0
        : doubts.length > 0 && affects.every((each) => doubts.some((doubt) => doubt === each));
      if (!isRight) wrong.push(`${section} [${doubts}]`);
    }
    expect(wrong).toEqual([]);
  });

  test('has no gap of a key without it', async () => {
    const before = await gapsOf(files);
    expect(before?.filter((each) => /^(?:keys|version)/.test(each.name))).toEqual([]);
  });
});

test.each([
  ['Compose', 'image: patroni', 'image: patroni:9.0.1'],
  ['Spilo', ':4.0-p2', ':9.0-p1'],
  ['CloudNativePG', 'cnpg.io/v1', 'cnpg.io/v9'],
  ['Crunchy', '/v1beta1', '/v9'],
  ['Percona', '2.6.0', '9.0.0'],
  ['Zalando', 'do/v1', 'do/v9'],
  ['StackGres', 'io/v1', 'io/v9'],
])('%s has a gap if %s becomes %s', async (sample, known, newer) => {
  const { files } = SAMPLES[sample]!;
  const [name, text] = Object.entries(files)[0]!;
  const changed = { ...files, [name]: text.replace(known, newer) };
  expect(await newDoubts((await gapsOf(files))!, changed)).not.toEqual([]);
});

test.each([
  ['etcd:v3.5.17', 'etcd:v9.0.0'],
  ['pgbouncer:1.23.1', 'pgbouncer:1.99.0'],
])('a warning says so if %s becomes %s', async (known, newer) => {
  const text = SAMPLES['Compose']!.files['compose.yaml']!;
  const count = async (yaml: string) => {
    const { notes } = await importTexts({ 'compose.yaml': yaml });
    return notes.filter(({ kind }) => kind === 'warning').length;
  };
  expect(await count(text.replace(known, newer))).toBe((await count(text)) + 1);
});
