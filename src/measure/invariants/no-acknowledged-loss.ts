import { fromSeconds } from '../../kernel/time.ts';
import type { InvariantDefinition } from './invariant.ts';

export const noAcknowledgedLoss: InvariantDefinition = {
  name: 'noAcknowledgedLoss',
  kind: 'always',
  doc:
    'Every acknowledged commit is present on the final primary. Commits acknowledged with the ' +
    'warning that they might not be replicated are exempt.',
  limit: null,
  watch(_, { ledger }) {
    return () => {
      const { all, firstLoss: loss } = ledger.report;
      if (loss === null) return all.acknowledged > 0 ? 'held' : 'not observed';
      const others = all.lost > 1 ? ` (the first of ${all.lost})` : '';
      return {
        at: fromSeconds(loss.acknowledgedAt),
        who: loss.session,
        why: `commit ${loss.lsn} was acknowledged and then lost${others}: ${loss.cause}`,
      };
    };
  },
};
