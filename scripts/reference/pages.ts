/** Generates the pages of docs/reference from the definitions in src. */

import { INVARIANTS } from '../../src/measure/invariants/catalog.ts';
import { sentence } from '../../src/report/reference/listing.ts';
import { assumptionsPage } from './assumptions-page.ts';
import { commandPages } from './command-pages.ts';
import { GENERATED, indexEntry, storedPages } from './folder.ts';
import { keyPages } from './key-pages.ts';
import { instancesPage, metricsPage, scenariosPage, settingsPage } from './look-up-pages.ts';
import { entryTable, type Page, table } from './markdown.ts';
import { recipePage } from './recipe-page.ts';

/** Returns the text of every generated page, by file name. */
export function referencePages(): Map<string, string> {
  const pages = [
    ...keyPages(),
    settingsPage(),
    metricsPage(),
    invariantsPage(),
    assumptionsPage(),
    instancesPage(),
    ...commandPages(),
    scenariosPage(),
    recipePage(),
  ];
  const written = [...storedPages('written')].map(([file, text]) => indexEntry(file, text));
  const rows = [...pages, ...written].map(({ file, title, summary }) => [
    `[${title}](${file})`,
    summary,
  ]);
  const index = {
    file: 'README.md',
    title: 'Reference',
    blocks: [table(['Page', 'Contents'], rows)],
  };
  return new Map(
    [index, ...pages].map(({ file, title, blocks }) => [
      file,
      `${[`# ${title}`, GENERATED, ...blocks].join('\n\n')}\n`,
    ]),
  );
}

function invariantsPage(): Page {
  const entries = INVARIANTS.map(({ name, kind, limit, doc }) => ({
    name,
    values: [kind, limit === null ? '' : limit.unit === 'seconds' ? 'duration' : 'size'],
    description: sentence(doc),
  }));
  return {
    file: 'invariants.md',
    title: 'Invariants',
    summary: 'The properties that runs and hunts can check',
    blocks: [
      'List invariants under `invariants`, by name or with a limit: ' +
        '`[noSplitBrain, {boundedLag: 5s}]`. They apply to the base, every variant and every ' +
        'sweep point, and `pgherd hunt` searches for faults that violate them.',
      'An invariant of the kind `always` must hold throughout the run. One of the kind ' +
        '`eventually` must hold once the cluster has had time to recover from the last fault.',
      entryTable('Invariant', ['Kind', 'Limit'], entries),
    ],
  };
}
