/** The law of the first paragraph: no `slo` passes while a figure stated there breaks its limit. */
import { shortAnswer } from '../../src/report/answer/answer.ts';
import { mainResultTable } from '../../src/report/result-table.ts';
import { judged } from './trial.ts';

const UNITS = { µs: 1e-6, us: 1e-6, ms: 1e-3, s: 1, min: 60 };
const TIME = '(?:is|lasts|of) (?:at least |≥ )?([\\d.]+) (µs|us|ms|s|min)\\b';
/** The paragraph rounds its figures. */
const ROUNDING = 0.94;

/** The words before a time, with the metric whose limit a reader would compare with it. */
const FIGURES = [
  ['write downtime(?: for [^.,]*?)?', 'outage.write'],
  ['read downtime(?: for [^.,]*?)?', 'outage.read'],
  ['split brain', 'split_brain.duration'],
  ['write latency \\(p99\\)', 'latency.write.p99'],
  ['read latency \\(p99\\)', 'latency.read.p99'],
];

function paragraphOf({ scenario }, result) {
  const report = { version: '0', scenario, runs: [result] };
  return shortAnswer(report, mainResultTable([result]));
}

/** Returns a check for each figure of the paragraph, with a limit that the figure breaks. */
function brokenLimits(paragraph) {
  const times = FIGURES.flatMap(([words, metric]) =>
    [...paragraph.matchAll(new RegExp(`${words} ${TIME}`, 'gi'))].map(
      ([, value, unit]) => `${metric} < ${(ROUNDING * value * UNITS[unit]).toFixed(9)}`,
    ),
  );
  return [
    ...times,
    ...(/loses [1-9]/.test(paragraph) ? ['commits.lost == 0'] : []),
    ...(/[1-9][\d,]* client errors?/.test(paragraph) ? ['errors == 0'] : []),
  ];
}

export function firstParagraph(run, { result }, tally) {
  const unchecked = { ...result, verdict: 'held', invariants: [] };
  return brokenLimits(paragraphOf(run, unchecked)).flatMap((text) => {
    tally.statedFigures++;
    const verdict = judged(text, result);
    if (!verdict.holds) return [];
    const paragraph = paragraphOf(run, { ...unchecked, slo: [verdict] });
    return brokenLimits(paragraph).includes(text) ? `${text} passes below "${paragraph}"` : [];
  });
}
