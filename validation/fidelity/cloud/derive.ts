/**
 * `node validation/fidelity/cloud/derive.ts`: rewrites `src/measure/published-errors.json` and the
 * report's section from the stored records. It simulates nothing.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { REPORT, recorded, storedErrors, writeErrorRanges } from './record.ts';
import { scored } from './score.ts';
import { CLOUD_HEADING, cloudSection } from './section.ts';

const [before] = readFileSync(REPORT, 'utf8').split(CLOUD_HEADING);
writeFileSync(REPORT, before + cloudSection(scored(recorded())));
writeErrorRanges();
console.log(storedErrors());
