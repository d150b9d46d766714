/** The search of `size` and `compare` for the cheapest machine that has the margin. */

/** The machines of one study, and what its runs have shown of them. */
export interface Machines<Machine> {
  standing(): Standing<Machine>;
  /** Runs a machine at each peak, corrects the estimates, and returns whether it has the margin. */
  tryOut(machine: Machine): Promise<boolean>;
  /** Gives a machine its longer runs. If it fails them, it is no longer the best. */
  confirm(machine: Machine): Promise<void>;
}

export interface Standing<Machine> {
  /** The cheapest machine whose runs have the margin. */
  readonly best: Machine | undefined;
  /** The cheaper machines that have not run and are not ruled out, in order of cost. */
  readonly rivals: readonly Machine[];
  /** The cheapest rival that the estimator expects to have the margin. */
  readonly favourite?: Machine | undefined;
}

/** After this many of its favourites have missed, the estimator no longer chooses. */
const MOST_WRONG_FAVOURITES = 3;

/**
 * Tries the estimator's favourite, or else ever costlier rivals, until one has the margin. It then
 * tries cheaper ones, in steps that double while they pass, and confirms the best. Rivals remain
 * in the result only if `mostTries` machines have run.
 */
export async function searchMachine<Machine>(
  machines: Machines<Machine>,
  mostTries: number,
): Promise<Standing<Machine>> {
  const confirmed = new Set<Machine>();
  const steps = { up: 1, down: 1 };
  let tries = 0;
  let wrongFavourites = 0;
  for (;;) {
    const { best, rivals, favourite } = machines.standing();
    const index = best ? rivals.length - steps.down : Math.min(steps.up, rivals.length) - 1;
    const rival = rivals[Math.max(0, index)];
    if (rival === undefined || tries++ >= mostTries) {
      if (best === undefined || confirmed.has(best)) return { best, rivals };
      confirmed.add(best);
      await machines.confirm(best);
    } else if (favourite && wrongFavourites < MOST_WRONG_FAVOURITES) {
      if (!(await machines.tryOut(favourite))) wrongFavourites++;
    } else {
      const hasMargin = await machines.tryOut(rival);
      steps.up *= 2;
      if (best) steps.down = hasMargin ? 2 * steps.down : 1;
    }
  }
}
