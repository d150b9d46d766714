/** Loads two values of a key, and simulates until the model reads a field in which they differ. */
import type { Values } from '../../../src/components/wiring/values.ts';
import { SECOND } from '../../../src/kernel/index.ts';
import type { Run } from '../../../src/run/index.ts';
import type { Planned, PlanRequest } from '../../../src/sql/compile/request.ts';
import { fileWith, stepsOf, wordsIn } from '../key-samples.ts';
import type { Bundle } from './bundle.ts';
import { Fields, namesInModel } from './fields.ts';

export type Outcome =
  /** The model read a field that the key sets, or the key changed what the planner is asked. */
  | 'read'
  /** A warning at the key declares a gap. */
  | 'gap'
  /** The key changes nothing, and a warning at it says why. */
  | 'explained'
  /** The key sets only fields that the code of a run never names, or sets none. */
  | 'unread'
  /** The code names a field that it sets, but these short runs did not get there. */
  | 'unexercised'
  /** No two values gave a scenario that can be simulated. */
  | 'untried';

/** A file to which the key is added, and the seconds for which it is simulated. */
export interface Base {
  readonly file: Values;
  /** Added after the key's own faults. */
  readonly faults: readonly Values[];
  readonly seconds: number;
  /** The entry of the key's section that gets the key. */
  readonly entry?: string;
  /** The planner's answer to every request. */
  readonly planned?: Planned;
}

interface Loaded {
  readonly run: Run;
  readonly request: string;
}

/** Several values may mean the same, such as those beyond a cap. */
const MOST_VALUES = 4;

export class Trials {
  private readonly library: Bundle['library'];
  private readonly fields: Fields;
  private readonly named: ReadonlySet<string>;

  /** With `entry`, only the reads of that server's own fields count for its keys. */
  constructor(bundle: Bundle, entry?: string) {
    this.library = bundle.library;
    this.fields = new Fields(bundle, entry);
    this.named = namesInModel(bundle);
  }

  /** Tries the bases in order, until one accepts two of the values. */
  outcomeOf(path: string, values: readonly unknown[], bases: readonly Base[]): Outcome {
    for (const base of bases) {
      const outcome = this.tryOn(base, path, values);
      if (outcome !== 'untried') return outcome;
    }
    return 'untried';
  }

  private tryOn(base: Base, path: string, values: readonly unknown[]): Outcome {
    const loaded = this.loadEach(base, path, values);
    const key = stepsOf(path, base.entry).join('.');
    const warnings = loaded
      .flatMap(({ run }) => run.warnings)
      .filter(({ keyPath, what }) => keyPath === key || what === key);
    if (warnings.some(({ gap }) => gap)) return 'gap';
    if (loaded.some(({ request }) => request !== loaded[0].request)) return 'read';

    const differing = ({ run }: Loaded) =>
      this.fields.differing(loaded[0].run.scenario, run.scenario);
    const fields = loaded.slice(1).flatMap(differing);
    // Amounts take the same path through the code, whereas each word may take its own.
    const runs = (/^\d/.test(String(values[0])) ? loaded.slice(0, 1) : loaded).map(
      ({ run }) => run,
    );
    const alike = loaded.length > 1 ? 'unread' : 'untried';
    const outcome = fields.length > 0 ? this.simulate(runs, fields, base.seconds) : alike;
    const isExplained = warnings.some(({ code }) => /^(ignored-key|adjusted-value)$/.test(code));
    return isExplained && ['unread', 'untried'].includes(outcome) ? 'explained' : outcome;
  }

  /** Loads a file for each valid value, with the question that it asks the planner. */
  private loadEach(base: Base, path: string, values: readonly unknown[]): Loaded[] {
    const fileOf = fileWith(base.file, path, base.entry);
    const all: Loaded[] = [];
    const queue = new Set(values);
    for (const value of queue) {
      const file = structuredClone(fileOf(value));
      if (base.faults.length > 0) file.faults = [...(file.faults ?? []), ...base.faults];
      let request = '';
      const plans = (asked: PlanRequest) => {
        request = JSON.stringify(asked);
        return base.planned;
      };
      const loaded = this.library.loadScenario(file, { plans });
      if (!loaded.ok) for (const word of wordsIn(loaded.problems[0])) queue.add(word);
      else if (all.push({ run: loaded.runs[0], request }) === MOST_VALUES) break;
    }
    return all;
  }

  private simulate(runs: readonly Run[], fields: readonly string[], seconds: number): Outcome {
    const isRead = () => fields.some((field) => this.fields.read.has(field));
    for (const run of runs) {
      if (isRead()) break;
      const recording = { ...run, scenario: this.fields.recording(run.scenario) };
      const options = { until: seconds * SECOND, endsWhen: isRead };
      if (this.library.simulate(recording, options).refused) return 'untried';
    }
    if (isRead()) return 'read';
    const isNamed = fields.some((field) => this.named.has(field.split(/[.:]/).at(-1)));
    return isNamed ? 'unexercised' : 'unread';
  }
}
