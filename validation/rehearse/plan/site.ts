/** A plan while it is drawn up: the scenario's hosts, and the programs and steps so far. */

import { supervisedProcesses } from '../../../src/components/supervisor/processes.ts';
import type { FaultTarget } from '../../../src/faults/fault.ts';
import { Simulation, toSeconds } from '../../../src/kernel/index.ts';
import { hostNames } from '../../../src/run/build/faults.ts';
import { buildMachines } from '../../../src/run/build/machines.ts';
import type { Scenario, Server } from '../../../src/scenario/model.ts';
import type { Installation } from '../installation.ts';
import {
  type Action,
  type Command,
  type HostPlan,
  LAB,
  type ProgramPlan,
  type Step,
  SUBNET,
} from '../lab/protocol.ts';

/** The host of an operator's commands, which no fault affects. */
export const OPERATOR = '@operator';

export type Switchover = (from: string | null, to: string | null) => Action;

export function required<T>(value: T | null | undefined, what: string): T {
  if (value === undefined || value === null) throw new Error(`the rehearsal has no ${what}`);
  return value;
}

export class Site {
  readonly scenario: Scenario;
  readonly installed: Installation;
  readonly hosts: readonly HostPlan[];
  /** Each server comes after its upstream. */
  readonly servers: readonly Server[];
  readonly primary: Server;
  readonly programs: ProgramPlan[] = [];
  readonly setup: Step[] = [];
  readonly machines: ReadonlyMap<string, { readonly zone: string }>;

  constructor(scenario: Scenario, installed: Installation) {
    this.scenario = scenario;
    this.installed = installed;
    this.machines = buildMachines(new Simulation(1), scenario).hosts;
    this.hosts = [...this.machines.keys(), OPERATOR].map((name, index) => {
      const number = index + 1;
      return { name, number, address: `${SUBNET}.${number}`, home: `${LAB}/${number}` };
    });
    const depth = ({ standbyOf }: Server): number =>
      standbyOf === null ? 0 : 1 + depth(this.server(standbyOf));
    this.servers = [...scenario.servers.values()].sort((a, b) => depth(a) - depth(b));
    this.primary = required(this.servers[0], 'server');
  }

  server(name: string): Server {
    return required(this.scenario.servers.get(name), `server ${name}`);
  }

  host(name: string): HostPlan {
    return required(
      this.hosts.find((each) => each.name === name),
      `host ${name}`,
    );
  }

  hostsOf(targets: readonly FaultTarget[]): string[] {
    return [...new Set(targets.flatMap((each) => hostNames(this.scenario, each, this.machines)))];
  }

  /** Adds lines to a file in a host's directory, and returns its path. */
  append(host: string, file: string, lines: readonly string[]): string {
    const path = `${this.host(host).home}/${file}`;
    this.setup.push({ kind: 'append', path, text: `${lines.join('\n')}\n` });
    return path;
  }

  run(command: Command): void {
    this.setup.push({ kind: 'run', command });
  }

  sql(host: string, text: string): void {
    this.run({ host, words: ['psql', '-Xq', '-h', `${this.host(host).home}/socket`, '-c', text] });
  }

  await(host: string, sql = 'SELECT true', database = 'postgres'): void {
    this.setup.push({ kind: 'await', host, sql, database });
  }

  /** Adds a program, which starts now and whenever its host boots. */
  start(program: ProgramPlan, firstTime?: Command): void {
    const rule = supervisedProcesses(this.scenario).find(({ name }) => name === program.name)?.rule;
    const supervision = rule && {
      restartDelay: rule.restartDelay === null ? null : toSeconds(rule.restartDelay),
      endsPostgres: rule.endsPostgres,
    };
    this.programs.push({ ...program, ...(supervision && { supervision }) });
    this.setup.push({ kind: 'start', program: program.name, ...(firstTime && { firstTime }) });
  }

  daemon(name: string, start: Command): void {
    this.start({ name, host: start.host, start });
  }
}
