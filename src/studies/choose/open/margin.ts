/** Tests the margin of the servers whose hardware is open. That of the others cannot change. */

import { read } from '../../../measure/reading.ts';
import { missesLatency, type Shortfall } from '../../estimate/checks.ts';
import { type Estimate, resourcesOf } from '../../estimate/estimate.ts';
import type { OpenEntry } from '../../experiments/hardware.ts';
import { excessesOver } from '../../review/margin.ts';
import type { Sample } from '../../simulator.ts';
import { diskDemand } from '../../verdicts/utilization.ts';
import { type Candidate, isAlive } from '../candidate.ts';
import type { Evaluator } from '../evaluator.ts';
import type { MarginTest } from '../search.ts';

/** A forecast rules out a machine only if it exceeds the margin by more than this factor. */
const FORECAST_ERROR = 1.25;

export class OpenMargin implements MarginTest {
  private readonly evaluator: Evaluator;
  private readonly entry: OpenEntry;

  constructor(evaluator: Evaluator, entry: OpenEntry) {
    this.evaluator = evaluator;
    this.entry = entry;
  }

  hasRun({ screened }: Candidate): boolean {
    return screened !== undefined;
  }

  /** An objection by forecast is renewed each time, because later runs correct the forecast. */
  rulesOut(candidate: Candidate): boolean {
    if (this.hasRun(candidate)) return candidate.objection !== undefined;
    const sure = this.forecastExcesses(candidate).filter(({ factor }) => factor > FORECAST_ERROR);
    return this.object(candidate, sure);
  }

  /** Estimated latencies are rough, so they are ignored if they rule out all. */
  pickFavourite(rivals: readonly Candidate[]): Candidate | undefined {
    const { forecasts, plan } = this.evaluator;
    const hasMargin = (each: Candidate) => this.forecastExcesses(each).length === 0;
    const isQuick = (each: Candidate) =>
      forecasts.of(each).every(({ estimate }) => !missesLatency(estimate, plan.slo));
    return rivals.find((each) => hasMargin(each) && isQuick(each)) ?? rivals.find(hasMargin);
  }

  async tryOut(candidate: Candidate): Promise<boolean> {
    const { evaluator } = this;
    await evaluator.screen([candidate]);
    if (!isAlive(candidate)) return false;
    const forecasts = evaluator.forecasts.of(candidate);
    const excesses = forecasts.flatMap(({ estimate, reference }) =>
      this.excessesIn(estimate, reference.sample),
    );
    return !this.object(candidate, excesses);
  }

  private forecastExcesses(candidate: Candidate): Shortfall[] {
    const forecasts = this.evaluator.forecasts.of(candidate);
    return forecasts.flatMap(({ estimate }) => this.excessesIn(estimate));
  }

  /** With a `sample` of the same machine, its CPU and disk replace the estimated ones. */
  private excessesIn({ servers, situation }: Estimate, sample?: Sample): Shortfall[] {
    const open = servers.filter(({ member }) => this.entry.servers.includes(member.name));
    const resources = open.flatMap((server) => {
      if (!sample) return resourcesOf(situation.scenario, server);
      const { name } = server.member;
      const utilization = read(sample.result.metrics).amount(`servers.${name}.cpu.utilization`);
      const disk = server.disk > 0 ? diskDemand(sample.result, name) : 0;
      const cpu = { ...server.cpu, utilization };
      return resourcesOf(situation.scenario, { ...server, cpu, disk });
    });
    return excessesOver(this.evaluator.plan.margin, { resources });
  }

  /** Records the first of the excesses as the objection, and returns whether there is one. */
  private object(candidate: Candidate, [excess]: readonly Shortfall[]): boolean {
    if (excess) candidate.objection = { kind: 'margin', text: excess.text, missed: [] };
    else delete candidate.objection;
    return excess !== undefined;
  }
}
