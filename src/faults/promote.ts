import type { FaultDefinition } from './definition.ts';
import { namesOf } from './words.ts';

export const promote: FaultDefinition<'promote'> = {
  kind: 'promote',
  doc: `Calls pg_promote() on a standby regardless of the state of its primary, which can cause
    a split brain. Has no effect on a server that is not a standby.`,
  refusal({ targets, for: duration }) {
    if (duration !== null) return 'a promotion cannot be undone; remove `for`';
    return targets.every(({ kind }) => kind === 'server')
      ? null
      : 'promote can only target servers';
  },
  begins: ({ targets }) => `an operator promotes ${namesOf(targets)}`,
  ends: ({ targets }) => `${namesOf(targets)} has been promoted`,
  apply(world, { targets }) {
    for (const target of targets) {
      if (target.kind === 'server') world.instance(target.server).promote();
    }
    return null;
  },
};
