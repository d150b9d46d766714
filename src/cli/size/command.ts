/** `pgherd size`: finds the cheapest configuration that meets `slo`, and writes it out. */

import { isPoorMatch } from '../../measure/match.ts';
import { reportAssets } from '../../platform/assets.ts';
import { renderSizingHtml } from '../../report/html/sizing.ts';
import { leadOf } from '../../report/sizing-figures.ts';
import { hardwareEstimateText } from '../../report/terminal/estimates.ts';
import { ladderText } from '../../report/terminal/ladder.ts';
import { renderSizing, winnerText } from '../../report/terminal/sizing.ts';
import { sizingSummary } from '../../report/terminal/sizing-summary.ts';
import type { Style } from '../../report/terminal/style.ts';
import { WorkMeter, withLeftOut } from '../../studies/experiments/work-meter.ts';
import { ladderAtPeak } from '../../studies/ladder/at-peak.ts';
import { type Ladder, stepsLeftOut } from '../../studies/ladder/ladder.ts';
import type { Sizing } from '../../studies/size/result.ts';
import { findSize } from '../../studies/size/size.ts';
import { isSetAside, undecidedOf } from '../../studies/verdicts/judge.ts';
import type { SizeCommandOptions } from '../commands/size.ts';
import { EXIT, type ExitStatus, refuse } from '../exit.ts';
import type { Io } from '../io.ts';
import { withAvailability } from '../options/availability.ts';
import { pageCommand } from '../page-command.ts';
import { publishSearch, type Search, withSearch } from '../search.ts';
import { type SavedWinner, WinnerFile } from './winner-file.ts';

export function sizeCommand(file: string, given: SizeCommandOptions, io: Io): Promise<ExitStatus> {
  const options = withAvailability(given);
  const { variant, ...shared } = options;
  const selected = variant === undefined ? { baseOnly: true } : { variant: [variant] };
  const line = pageCommand('size', [file], options);
  const body = (search: Search) => size(search, options, line, io);
  return withSearch(file, { ...shared, ...selected }, io, body);
}

async function size(
  search: Search,
  { variant: _, ...options }: SizeCommandOptions,
  command: string,
  io: Io,
): Promise<ExitStatus> {
  const { run, seed } = search.requests[0]!;
  const file = new WinnerFile(search, options);
  const obstacle = file.obstacle();
  if (obstacle !== null) return refuse([`pgherd: ${obstacle}`], io);
  const meter = new WorkMeter(search.simulator);
  const answer = await findSize(run, meter, {
    seed,
    exhaustive: options.exhaustive,
    frontier: options.frontier,
    onStep: search.announce,
    onEstimate: (estimate) => search.preview((style) => hardwareEstimateText(estimate, style)),
  });
  // The ladder runs without faults, so it cannot mend what they cause.
  const isFutile = isPoorMatch(answer) || answer.blockedByFaults !== undefined;
  const hasLadder = options.ladder !== false && !isFutile;
  // If no hardware suffices, the ladder is the answer.
  const isWanted = options.ladder === true || answer.winner === null;
  const ladder = hasLadder
    ? await meter.openPhase(isWanted).attempt(() => ladderFor(answer, search, meter))
    : null;
  const sizing = withLeftOut(answer, 'ladder', hasLadder ? stepsLeftOut(ladder) : []);
  search.end();
  const { written, failure } = saveWinner(sizing, file);
  const status = await publishSearch(
    {
      text: (style) =>
        (options.verbose ? fullText : sizingSummary)(sizing, ladder, style) +
        (written === null
          ? ''
          : `\nwrote the scenario with ${leadOf(sizing)!.label} to ${written}\n`),
      json: () => ({ pgherd: io.version, ...sizing, ladder, written }),
      html: () => renderSizingHtml(sizing, io.version, ladder, reportAssets(), command),
    },
    statusOf(sizing),
    options,
    io,
  );
  return failure === null ? status : refuse([`pgherd: ${failure}`], io);
}

function statusOf(sizing: Sizing): ExitStatus {
  const lead = sizing.recommended ?? sizing.winner;
  const isOpen = (lead ? [lead] : sizing.candidates).some(
    ({ checks, status }) =>
      status !== 'failed' && status !== 'pruned' && undecidedOf(checks).length > 0,
  );
  if (isOpen || lead?.checks.some(isSetAside)) return EXIT.inconclusive;
  return lead ? (isPoorMatch(sizing) ? EXIT.inconclusive : EXIT.held) : EXIT.failed;
}

function fullText(sizing: Sizing, ladder: Ladder | null, style: Style): string {
  const steps = ladder === null ? '' : `\n${ladderText(ladder, style).join('\n')}\n`;
  return renderSizing(sizing, style) + steps;
}

function ladderFor(sizing: Sizing, search: Search, meter: WorkMeter): Promise<Ladder> {
  const { run, seed } = search.requests[0]!;
  const stated = sizing.requirements.filter(
    ({ origin }) => origin === 'slo' || origin === 'default',
  );
  const requirements = stated.map(({ text }) => text);
  const defaultLimit = stated.find(({ origin }) => origin === 'default')?.text;
  search.preview((style) => sizingSummary(sizing, null, style));
  search.announce('walking the scaling ladder', { until: 1, runs: 3 });
  return ladderAtPeak(run, meter, { seed, requirements, defaultLimit });
}

function saveWinner(sizing: Sizing, file: WinnerFile): SavedWinner {
  const lead = leadOf(sizing);
  return lead ? file.save(winnerText(sizing, lead)) : { written: null, failure: null };
}
