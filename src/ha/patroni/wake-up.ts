import { Signal } from '../../kernel/index.ts';

/**
 * A latched signal that wakes an agent's loop (Python's threading.Event). If it fires during a
 * cycle, the next cycle starts immediately.
 */
export class WakeUp extends Signal {
  isSet = false;

  override fire(): void {
    this.isSet = true;
    super.fire();
  }

  clear(): void {
    this.isSet = false;
  }
}
