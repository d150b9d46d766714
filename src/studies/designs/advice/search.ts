/**
 * Decides which candidates a comparison estimates. It begins with those that are at hand, and
 * tries the others only if they are shown or could change the answer. Designs that leave the
 * user's other sites unused come last.
 */

import { remoteBackup, remoteReplica } from '../../../components/wiring/remote.ts';
import type { Addition } from '../../../components/wiring/rules.ts';
import {
  COPIES,
  listVariations,
  type Named,
  withCopy,
  withSynchronousStandby,
} from '../candidates.ts';
import { vendorOf } from '../cloud.ts';
import { isAtHand, isSound, type Preferences, recommend } from '../recommendation.ts';
import type { ComparedDesign, Recommendation, Rung } from '../result.ts';
import type { Entry, Study } from '../study/study.ts';
import { type BuiltDesign, byCost, isBuilt, isCandidate, isLossless } from '../winners.ts';
import { LEVELS, ladderOf, levelOf, listRivals, withBilledBase } from './ladder.ts';

/** Returns the designs of a question, each followed by its variations unless it was named. */
export function listCandidates(named: readonly Named[], isOfAll: boolean): Named[] {
  return named.flatMap((each) => [each, ...(isOfAll ? listVariations(each) : [])]);
}

export class CandidateSearch {
  /** The candidates that have been estimated, in the order of the list. */
  entries: Entry[] = [];
  private readonly study: Study;
  private readonly candidates: readonly Named[];
  private readonly preferences: Preferences;
  private readonly tried = new Map<Named, Entry[]>();

  constructor(study: Study, candidates: readonly Named[], preferences: Preferences) {
    this.study = study;
    this.candidates = candidates;
    this.preferences = preferences;
  }

  /** Estimates further candidates if the verdicts so far call for that, and returns the advice. */
  async advise(): Promise<Recommendation | null> {
    const { study, candidates, preferences } = this;
    const { designs, showsAll = true } = study.wishes;
    const mayDefer = !showsAll && !designs?.length;
    const usual = candidates.filter((each) => !this.isLastResort(each));
    const first = usual.filter((each) => !mayDefer || this.isAtHand(each));
    let advice: Recommendation | null = null;
    for (const round of [first, usual, candidates]) {
      await this.estimate(round);
      advice = recommend(this.results, preferences);
      if ((advice && isSound(advice)) || this.tried.size === candidates.length) break;
    }
    return advice;
  }

  get results(): ComparedDesign[] {
    return this.entries.map(({ result }) => result);
  }

  /**
   * Returns the ladder, with the entries that only it needs. These add a remote copy to a design,
   * so they are never cheaper, and take no part in the recommendation.
   */
  async climb(best: BuiltDesign): Promise<{ ladder: Rung[]; added: Entry[] }> {
    const rivals = listRivals(this.results, best, this.preferences);
    const copies = this.study.wishes.designs?.length ? [] : COPIES;
    const added: Entry[] = [];
    const extras = new Map<string, { base: string; monthly: number }>();
    for (const copy of copies.filter((each) => each !== remoteBackup || this.study.isBackedUp)) {
      for (const isSelfManaged of [false, true]) {
        const ofKind = rivals.filter(({ figures }) => figures.isSelfManaged === isSelfManaged);
        const [base, entry] = (await this.addCopy(ofKind, copy)) ?? [];
        if (!base?.examined || !entry?.examined) continue;

        added.push(entry);
        const monthly = entry.examined.chosen.monthly - base.examined.chosen.monthly;
        const isExtension =
          entry.name.startsWith(`${base.name}+`) && monthly >= 0 && monthly < Infinity;
        if (!isExtension) continue;

        extras.set(entry.name, { base: base.name, monthly });
        if (base.examined.confirmed)
          entry.result = withBilledBase(entry.result, base.result, base.examined.chosen.bill.items);
      }
    }
    const all = byCost([...rivals, ...added.map(({ result }) => result).filter(isBuilt)]);
    return { ladder: ladderOf(all, extras), added };
  }

  /** Gives the copy to the cheapest lossless design that passes with it. Null if one has it. */
  private async addCopy(
    rivals: readonly BuiltDesign[],
    copy: Addition,
  ): Promise<[base: Entry, extended: Entry] | null> {
    const wanted = LEVELS.indexOf(copy === remoteBackup ? 'remote-backup' : 'remote-replica');
    for (const rival of rivals) {
      const level = LEVELS.indexOf(levelOf(rival.figures));
      if (level === wanted) return null;
      if (level < LEVELS.indexOf('lossless-failover') || level > wanted) continue;

      const base = this.entries.find(({ result }) => result === rival)!;
      const extended = withCopy(base.asked, copy);
      if (this.entries.some(({ name }) => name === extended.name)) continue;

      const entry = await this.study.estimateLike(base, extended);
      const { result } = entry;
      const keepsMargin = result.figures?.hasMargin === rival.figures.hasMargin;
      if (isCandidate(result) && keepsMargin) return [base, entry];
    }
    return null;
  }

  /** Whether a design stays in the first site, and the ladder does not need it as a step. */
  private isLastResort(design: Named): boolean {
    if (!this.preferences.confined?.includes(design.name)) return false;
    const extended = withCopy(design, remoteReplica).name;
    return !this.candidates.some(({ name }) => name === extended);
  }

  private isAtHand({ parts: { design } }: Named): boolean {
    const cloud = vendorOf(design.hosting, this.study.basis.current.region);
    const { shards: workers = 0, needsKubernetes } = design;
    return isAtHand({ cloud, workers, needsKubernetes }, this.preferences);
  }

  private async estimate(wanted: readonly Named[]): Promise<void> {
    const { study, candidates, tried } = this;
    const untried = wanted.filter((each) => !tried.has(each));
    for (const entry of await study.estimate(untried, candidates))
      tried.set(entry.asked, [entry, ...(await this.makeSynchronous(entry))]);

    const entries = candidates.flatMap((each) => tried.get(each) ?? []);
    const { designs, workers } = study.wishes;
    this.entries = designs?.length || workers ? entries : dropNeedlessShards(entries);
  }

  /** Returns the synchronous variation of a named design, if that passes where the design fails. */
  private async makeSynchronous({ asked, result }: Entry): Promise<Entry[]> {
    const { study, candidates } = this;
    const isLimited = study.basis.run.scenario.drill?.survive?.rpo != null;
    const mayHelp =
      isLimited && !isCandidate(result) && result.figures && !isLossless(result.figures);
    const varied = mayHelp && withSynchronousStandby(asked, study.wishes.machine);
    if (!varied || candidates.some(({ name }) => name === varied.name)) return [];

    const entries = await study.estimate([varied], candidates);
    return entries.filter((each) => isCandidate(each.result));
  }
}

/** A quote that is too small calls for a larger server, if one suffices, and not for shards. */
function dropNeedlessShards(entries: Entry[]): Entry[] {
  const unsharded = entries.filter(({ parts }) => !parts.design.shards);
  const needsLarger = unsharded.some(
    ({ result: { purchase } }) => purchase?.quotePasses === false && purchase.server,
  );
  return needsLarger ? unsharded : entries;
}
