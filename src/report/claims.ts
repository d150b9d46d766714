/** The claims of scenarios with their verdicts, as `pgherd claims` lists them. */
import type { ComparisonResult, RunResult } from '../measure/result.ts';
import type { Claim } from '../scenario/model.ts';
import { type Style, wrap } from './terminal/style.ts';
import { sides } from './verdicts.ts';

/** The verdicts that a run can give. */
export const MEASURED_VERDICTS = [
  'holds',
  'by construction',
  'contradicted',
  'not observed',
] as const;

export const CLAIM_VERDICTS = [...MEASURED_VERDICTS, 'demonstrated', 'not simulated'] as const;

export type ClaimVerdict = (typeof CLAIM_VERDICTS)[number];

export interface ListedClaim {
  id: string;
  says: string;
  source: string;
  scenario: string;
  /** The run that was judged; null if the claim has a `command` or a `reason`. */
  variant: string | null;
  verdict: ClaimVerdict;
  expect: ComparisonResult[];
  /** Why the result was fixed before the run; absent if the claim is a test. */
  byConstruction?: string | undefined;
  /** The command that demonstrates the claim. */
  command?: string | undefined;
  /** Why the claim is not simulated, or which precondition of its run was false. */
  reason?: string | undefined;
  fact?: string | undefined;
  factSource?: string | undefined;
}

export interface ShownClaim extends ListedClaim {
  /** Whether the entry comes from the record of the bundled scenarios. */
  recorded: boolean;
}

/** Returns the variant whose run judges the claim, or null if it needs no run. */
export function variantOf({ variant, command, notSimulated }: Claim): string | null {
  return command === undefined && notSimulated === undefined ? (variant ?? 'base') : null;
}

/** Joins claims with their verdicts. Claims whose run is not among `runs` are left out. */
export function listedClaims(
  scenario: string,
  claims: readonly Claim[],
  runs: readonly Pick<RunResult, 'variant' | 'claims' | 'observe'>[],
): ListedClaim[] {
  return claims.flatMap((claim): ListedClaim[] => {
    const { id, says, source, command, notSimulated, fact, factSource } = claim;
    const variant = variantOf(claim);
    const head = { id, says, source, scenario, variant };
    if (variant === null) {
      const verdict = command === undefined ? 'not simulated' : 'demonstrated';
      return [{ ...head, verdict, expect: [], command, reason: notSimulated, fact, factSource }];
    }
    const run = runs.find((each) => each.variant === variant);
    const result = run?.claims.find((each) => each.id === id);
    if (!run || !result) return [];
    const unmet = run.observe.find(({ holds }) => !holds);
    const reason = unmet && `the precondition ${unmet.text} is false (${sides(unmet)})`;
    const { verdict, expect, byConstruction } = result;
    return [{ ...head, verdict, expect, byConstruction, reason, fact, factSource }];
  });
}

/** Sorts by id, with D9 before D10 and D10 before D10-crash, and then by scenario. */
export function sortedClaims<Each extends ListedClaim>(claims: readonly Each[]): Each[] {
  const keyOf = ({ id, scenario }: Each) =>
    `${id.replaceAll(/\d+/g, (digits) => digits.padStart(12, '0'))} ${scenario}`;
  return claims
    .map((claim) => ({ claim, key: keyOf(claim) }))
    .sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
    .map(({ claim }) => claim);
}

export function countsOf(claims: readonly ListedClaim[]): Record<ClaimVerdict, number> {
  const count = (verdict: ClaimVerdict) => claims.filter((each) => each.verdict === verdict).length;
  const entries = CLAIM_VERDICTS.map((verdict) => [verdict, count(verdict)]);
  return Object.fromEntries(entries) as Record<ClaimVerdict, number>;
}

/** Whether the source is one that a reader can open: a link, a manual, or a section or chapter. */
export function isCited({ source }: ListedClaim): boolean {
  return /https?:\/\/|\bmanual\b|\b(section|chapter) \d/i.test(source);
}

/** Renders one paragraph per claim, and then the counts. */
export function renderClaims(claims: readonly ShownClaim[], style: Style): string {
  const blocks = [...claims.map((claim) => claimBlock(claim, style)), summary(claims, style)];
  return blocks.map((lines) => `${lines.join('\n')}\n`).join('\n');
}

const LABEL_WIDTH = 12;

function claimBlock(claim: ListedClaim, style: Style): string[] {
  const { id, verdict, says, source, scenario, variant, command, reason, fact, factSource } = claim;
  const labelOf = (label: string) => style.faint(`  ${label}`.padEnd(LABEL_WIDTH));
  const row = (label: string, text: string | undefined) =>
    (text ? wrap(text.trim(), style.width - LABEL_WIDTH) : []).map(
      (line, i) => (i === 0 ? labelOf(label) : ' '.repeat(LABEL_WIDTH)) + line,
    );
  return [
    `${style.strong(id)}  ${painted(verdict, style)}`,
    ...row('says', says),
    ...row('source', source),
    ...claim.expect.flatMap((each) => row(truthOf(each), `${each.text} (${sides(each)})`)),
    ...row('no test', claim.byConstruction),
    // A command stays on one line, so that it can be copied.
    ...(command ? [labelOf('command') + command.trim()] : []),
    ...row('reason', reason),
    ...row('fact', fact && factSource ? `${fact.trim()} (${factSource.trim()})` : fact),
    ...row(
      'scenario',
      variant && variant !== 'base' ? `${scenario}, variant ${variant}` : scenario,
    ),
  ];
}

function truthOf({ holds, reason }: ComparisonResult): string {
  return reason === undefined ? String(holds) : 'unknown';
}

function painted(verdict: ClaimVerdict, style: Style): string {
  if (verdict === 'holds' || verdict === 'demonstrated') return style.good(verdict);
  return verdict === 'contradicted' ? style.bad(verdict) : style.doubtful(verdict);
}

function summary(claims: readonly ShownClaim[], style: Style): string[] {
  const counts = Object.entries(countsOf(claims))
    .filter(([, count]) => count > 0)
    .map(([verdict, count]) => `${count} ${verdict === 'holds' && count > 1 ? 'hold' : verdict}`);
  const total = `${claims.length} ${claims.length === 1 ? 'claim' : 'claims'}`;
  const judged = claims.filter(({ variant }) => variant !== null);
  const recorded = judged.filter((claim) => claim.recorded).length;
  const note =
    recorded === judged.length
      ? 'The figures are recorded from an earlier run; --run simulates them now.'
      : `The figures of ${recorded} are recorded from an earlier run, and those of ` +
        `${judged.length - recorded} were simulated now; --run simulates all.`;
  const cited = claims.filter(isCited).length;
  const marked = claims.filter((each) => each.verdict === 'contradicted' && each.byConstruction);
  const notes = [
    recorded > 0 && note,
    claims.length > 0 && `Sources that a reader can open: ${cited} of ${claims.length}.`,
    marked.length > 0 && `Contradicted by construction, and so not tested: ${marked.length}.`,
  ];
  return [
    ...notes.flatMap((text) => (text ? wrap(text, style.width).map(style.faint) : [])),
    style.strong(counts.length > 0 ? `${total}: ${counts.join(', ')}` : total),
  ];
}
