/** Values derived from measurements, with their derivation for the report. */

/** A value of the profile, in microseconds unless its unit says otherwise. */
export interface Derived {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  readonly how: string;
}

/** Formats microseconds as a duration for a profile. */
export const us = (value: number) => `${Math.max(0, Math.round(value * 1000))}ns`;

export function value(name: string, microseconds: number, how: string): Derived {
  return { name, value: microseconds, unit: 'us', how };
}
