/** Replaces either of the two generated parts of reports/hunts.md, and keeps the rest. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const REPORT = new URL('../../reports/hunts.md', import.meta.url);
const SCORES_HEADING = '\n## Broken configurations\n\n';
const CAUSES_HEADING = '\n## Causes of the catalog\n\n';

interface Report {
  readonly fencing: string;
  readonly scores: string;
  /** This part and those after it are written by hand, since they explain each miss. */
  readonly causes: string;
}

export function readReport(): Report {
  const text = existsSync(REPORT) ? readFileSync(REPORT, 'utf8') : '';
  const [generated = '', causes = ''] = text.split(CAUSES_HEADING);
  const [fencing = '', scores = ''] = generated.split(SCORES_HEADING);
  return { fencing, scores, causes };
}

function write({ fencing, scores, causes }: Report): void {
  const parts = [fencing, scores && SCORES_HEADING + scores, causes && CAUSES_HEADING + causes];
  writeFileSync(REPORT, parts.join(''));
}

export function writeFencing(fencing: string): void {
  write({ ...readReport(), fencing });
}

export function writeScores(scores: string): void {
  write({ ...readReport(), scores });
}
