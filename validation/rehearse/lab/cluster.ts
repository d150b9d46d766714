/** Creates the hosts and programs of a plan, and carries out its setup. */

import { appendFileSync, chownSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Host } from './host.ts';
import { Network } from './network.ts';
import { answerTo } from './probe.ts';
import { Program } from './program.ts';
import type { Plan, Step } from './protocol.ts';
import { SlowLinks } from './slow-links.ts';

const PATIENCE_SECONDS = 120;

export async function until(what: string, holds: () => unknown): Promise<void> {
  const deadline = performance.now() + PATIENCE_SECONDS * 1000;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await sleep(500);
  }
}

function named<T extends Host | Program>(all: readonly T[], name: string): T {
  const found = all.find(({ plan }) => plan.name === name);
  if (found === undefined) throw new Error(`the plan has no ${name}`);
  return found;
}

export class Cluster {
  readonly network: Network;
  readonly slowLinks: SlowLinks;
  private readonly hosts: readonly Host[];
  private readonly programs: readonly Program[];

  constructor({ hosts, delays, programs, searchPath }: Plan) {
    this.network = new Network(hosts);
    this.slowLinks = new SlowLinks(hosts, delays);
    this.hosts = hosts.map((each) => new Host(each, this.network, searchPath));
    this.programs = programs.map((each) => new Program(each, this.host(each.host)));
  }

  host(name: string): Host {
    return named(this.hosts, name);
  }

  program(name: string): Program {
    return named(this.programs, name);
  }

  programsOn(host: Host): Program[] {
    return this.programs.filter((each) => each.host === host);
  }

  async take(step: Step): Promise<void> {
    switch (step.kind) {
      case 'append': {
        const { uid, gid } = statSync(dirname(step.path));
        appendFileSync(step.path, step.text);
        return chownSync(step.path, uid, gid);
      }
      case 'run':
        if (await this.host(step.command.host).run(step.command)) return;
        throw new Error(`\`${step.command.words.join(' ')}\` failed on ${step.command.host}`);
      case 'start':
        return this.program(step.program).start(step.firstTime);
      case 'await': {
        const ask = () => answerTo(this.host(step.host), step.sql, step.database);
        return until(`\`${step.sql}\` on ${step.host}`, ask);
      }
    }
  }

  /** A program that has rejected its configuration must not pass for a fault's effect. */
  requireAllRunning(): void {
    const ended = this.programs.find(({ isRunning }) => !isRunning);
    if (ended) throw new Error(`${ended.plan.name} ended before the first fault`);
  }
}
