/** Formats the comparisons that the tests in test/published record as reports/published.md. */
import { provenance } from '../../scripts/shared/provenance.ts';

/** The environment variable that names the file to which the tests append their rows. */
export const ROWS_VARIABLE = 'PGHERD_PUBLISHED_ROWS';

export interface PublishedRow {
  /** Markdown: a short citation, with a link if there is one. */
  readonly source: string;
  /** Includes the unit. */
  readonly quantity: string;
  readonly published: number;
  readonly simulated: number;
  readonly tolerance: string;
  readonly calibrated: boolean;
  readonly met: boolean;
  /** The cause, if this is a known miss. */
  readonly cause: string | null;
}

const HEAD = `# Published results

${provenance()}

Written by \`npm run validate:published\`, which runs the tests in \`test/published\`. Each test
rebuilds a
published experiment as a scenario; its head comment gives the full source and the assumptions.
*Calibrated* means that an input which the source omits, such as the fsync time, was chosen to give
this figure, so the row shows only that the set-up matches. *Predicted* means that no input was
fitted to it. The figures were known while the model was written, so none is a blind test. A
tolerance of *above* or *below* checks only a bound or the direction of an effect.
`;

const COLUMNS = `| Source | Quantity | Published | Simulated | Tolerance | Basis | Result |
| --- | --- | ---: | ---: | --- | --- | --- |`;

const figure = (value: number) => value.toLocaleString('en', { maximumSignificantDigits: 3 });

export function publishedTable(rows: readonly PublishedRow[]): string {
  const sources = [...Map.groupBy(rows, ({ source }) => source)];
  const name = (source: string) => source.replace('[', '');
  sources.sort(([a], [b]) => name(a).localeCompare(name(b), 'en'));
  const lines = sources.flatMap(([source, own]) =>
    own.map((row, i) => {
      const cells = [
        i === 0 ? source : '',
        row.quantity,
        row.published.toLocaleString('en', { maximumSignificantDigits: row.published < 1 ? 3 : 5 }),
        figure(row.simulated),
        row.tolerance,
        row.calibrated ? 'calibrated' : 'predicted',
        row.met ? 'met' : '**missed**',
      ];
      return `| ${cells.join(' | ')} |`;
    }),
  );
  const predicted = rows.filter(({ calibrated }) => !calibrated);
  const met = predicted.filter((row) => row.met).length;
  const count =
    `${met} of ${predicted.length} predicted figures are within their tolerance; ` +
    `${rows.length - predicted.length} more are calibrated.\n`;
  const misses = sources.flatMap(([source, own]) =>
    own
      .filter((row) => !row.met)
      .map(({ quantity, cause }) => `- ${source}, ${quantity}: ${cause ?? 'not investigated.'}\n`),
  );
  const causes = misses.length === 0 ? [] : ['## Causes of the misses\n', misses.join('')];
  return [HEAD, count, `${COLUMNS}\n${lines.join('\n')}\n`, ...causes].join('\n');
}
