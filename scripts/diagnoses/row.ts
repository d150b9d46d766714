/** The form of a cause that can be planted. */
import type { FaultKind } from '../../src/run/index.ts';
import type { Drawn, Needs } from './healthy.ts';

/**
 * By the name of each cause, the words that a person would use for it. They are matched against
 * the part of the first sentence after "because".
 */
export type Vocabulary = Readonly<Record<string, RegExp>>;

export interface Row {
  readonly name: string;
  /** A key of a vocabulary, or null if what is planted harms no client. */
  readonly cause: string | null;
  /** The kind of fault that the row plants, if any. */
  readonly fault?: FaultKind;
  /** Other causes whose words are also true of this one. */
  readonly alike?: readonly string[];
  readonly needs?: Needs;
  /** Set if the scenario has a schema, whose statements Postgres must plan. */
  readonly hasSchema?: true;
  /** Set if the row removes the standbys or most of the run's time, which a decoy needs. */
  readonly hasNoDecoy?: true;
  /** Changes the scenario. Returns a name that the cause must mention, such as its server. */
  plant(drawn: Drawn): string | undefined;
}
