/** Compares the ratios of unprepared to prepared CPU time with the stored measurements. */
import { median } from '../statistics.ts';
import { simulatedTimes } from './predict.ts';
import { SHAPES, type Shape } from './shapes.ts';
import { storedMeasurements } from './stored.ts';

export interface Ratio {
  readonly shape: Shape;
  readonly protocol: 'simple' | 'extended';
  readonly simulated: number;
  /** By the server's major version. */
  readonly real: ReadonlyMap<number, number>;
}

/** A real ratio is the median over the rounds, in each of which the protocols ran side by side. */
export async function compareRatios(): Promise<Ratio[]> {
  const measurements = storedMeasurements();
  const prepared = await simulatedTimes('prepared');
  const ratios: Ratio[] = [];
  for (const protocol of ['simple', 'extended'] as const) {
    const unprepared = await simulatedTimes(protocol);
    for (const shape of SHAPES) {
      const real = measurements.map(({ version, shapes }): [number, number] => {
        const rounds = shapes[shape.name]!;
        return [version, median(rounds[protocol].map((cpu, at) => cpu / rounds.prepared[at]!))!];
      });
      const simulated = unprepared.get(shape.name)! / prepared.get(shape.name)!;
      ratios.push({ shape, protocol, simulated, real: new Map(real) });
    }
  }
  return ratios;
}
