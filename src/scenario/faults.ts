/** A scenario's faults use the fault injector's types. */
export type { Fault, FaultStart, FaultTarget, Stretch } from '../faults/fault.ts';
