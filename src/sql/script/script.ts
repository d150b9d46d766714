/** Interprets a parsed script, with one program counter per session. */

import { type Nanoseconds, NEVER, Random } from '../../kernel/index.ts';
import { batchOf } from '../../postgres/protocol/batch.ts';
import type { Statement } from '../../postgres/protocol/statement.ts';
import type { Execution, Script, ScriptClient, ScriptStep } from '../../workload/script.ts';
import { commitRecord } from '../../workload/script.ts';
import type { Expression } from './pgbench/expression.ts';
import type { Environment } from './pgbench/functions.ts';
import { isTrue, toInteger, type Value } from './pgbench/values.ts';
import type { Program, StatementCommand } from './program.ts';
import { fillIn, PLAIN } from './template.ts';

/** Returns a user-defined script. `readOnly` overrides what its statements imply. */
export function sqlScript(
  name: string,
  index: number,
  program: Program,
  readOnly: boolean | null = null,
): Script {
  const writes = readOnly === null ? program.writes : !readOnly;
  const hasLoops = program.commands.some((each, at) => each.kind === 'jump' && each.to <= at);
  const statements = hasLoops ? meanRoundTrips(program) : roundTrips(program);
  const execution = (client: ScriptClient) => new ProgramExecution(program, client);
  return { name, index, writes, statements, execution };
}

/** A pipeline or a compound command counts once. */
function roundTrips({ commands }: Program): number {
  let count = 0;
  let inBatch = false;
  for (const command of commands) {
    if (command.kind === 'batch') inBatch = command.does !== 'end';
    if (!inBatch && (command.kind === 'statement' || command.kind === 'batch')) count++;
  }
  return Math.max(1, count);
}

const SAMPLED_RUNS = 20;

/** Returns the mean number of round trips in some runs of a script, at least 1. */
function meanRoundTrips(program: Program): number {
  const client = { number: 0, prepared: false, random: new Random('script/loops') };
  const execution = new ProgramExecution(program, client);
  let count = 0;
  for (let run = 0; run < SAMPLED_RUNS; run++) {
    execution.start();
    for (let step = execution.next(); step && step !== 'no value'; step = execution.next()) {
      if (typeof step === 'object') count++;
    }
  }
  return Math.max(1, count / SAMPLED_RUNS);
}

class ProgramExecution implements Execution {
  private at = 0;
  private readonly program: Program;
  private readonly prepared: boolean;
  /** Variables keep their values between executions, as in pgbench. */
  private readonly variables: Value[];
  private environment: Environment;
  /** The statements of the open batch, between its sync points; null outside of one. */
  private segments: Statement[][] | null = null;
  private readonly run: { readonly client: number; number: number };

  constructor(program: Program, client: ScriptClient) {
    this.program = program;
    this.prepared = client.prepared;
    this.variables = [...program.variables];
    this.variables[program.clientId] = BigInt(client.number);
    this.run = { client: client.number, number: 0 };
    this.environment = { random: client.random, variables: this.variables, run: this.run };
  }

  start(): void {
    this.run.number++;
    this.at = 0;
    this.segments = null;
  }

  saveVariables(): () => void {
    const { environment, variables, run } = this;
    const values = [...variables];
    const { number } = run;
    return () => {
      variables.splice(0, variables.length, ...values);
      run.number = number;
      this.environment = environment;
    };
  }

  next(): ScriptStep {
    const { environment, variables } = this;
    const { commands } = this.program;
    while (this.at < commands.length) {
      const command = commands[this.at++]!;
      switch (command.kind) {
        case 'statement': {
          const statement = this.statementOf(command);
          if (statement === undefined) return 'no value';
          statement.origin = command.origin;
          if (this.segments === null) return statement;
          this.segments.at(-1)!.push(statement);
          break;
        }
        case 'batch': {
          const { segments } = this;
          if ((command.does === 'start') !== (segments === null)) return 'no value';
          this.segments = command.does === 'end' ? null : [...(segments ?? []), []];
          if (command.does === 'end') return batchOf(segments!);
          break;
        }
        case 'sleep': {
          const time = this.timeOf(command.amount, command.unit);
          if (time === undefined) return 'no value';
          if (time > 0) return time;
          break;
        }
        case 'release':
          return 'release';
        case 'set': {
          const value = command.expression.value(environment);
          if (value === undefined) return 'no value';
          variables[command.variable] = value;
          break;
        }
        case 'unless': {
          const value = command.condition.value(environment);
          if (value === undefined) return 'no value';
          if (!isTrue(value)) this.at = command.to;
          break;
        }
        case 'jump':
          this.at = command.to;
      }
    }
    return this.segments === null ? null : 'no value';
  }

  parameters(): string {
    const { commands } = this.program;
    let values = `${this.at}`;
    for (let at = this.at - 1; at >= 0; at--) {
      const command = commands[at]!;
      if (command.kind === 'batch' && command.does === 'start') break;
      if (command.kind !== 'statement') continue;
      for (const variable of command.variables) values += `,${this.variables[variable]}`;
      if (at === this.at - 1) break;
    }
    return values;
  }

  private statementOf({ template, effects: effectsFor, storesResult }: StatementCommand) {
    const { environment } = this;
    const filled = fillIn(template, environment, this.prepared);
    if (filled === undefined || (effectsFor === null && !storesResult)) return filled;
    const effects =
      effectsFor === null ? (filled.details?.effects ?? null) : effectsFor(environment);
    if (effects === undefined) return undefined;
    const place = storesResult ? environment.random.uniform() : 0;
    const result = storesResult ? { isEmpty: false, relation: -1, row: -1, place } : null;
    if (result !== null) this.environment = { ...environment, result };
    const commit = filled.commit ?? (effects?.xidCalls ? commitRecord() : null);
    return { ...filled, commit, details: { ...(filled.details ?? PLAIN), effects, result } };
  }

  private timeOf(amount: Expression, unit: Nanoseconds): Nanoseconds | undefined {
    const value = toInteger(amount.value(this.environment));
    if (typeof value !== 'bigint') return undefined;
    return Math.max(0, Math.min(Number(value) * unit, NEVER));
  }
}
