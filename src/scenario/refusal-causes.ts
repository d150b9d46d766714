/** Explains a cluster without a leader: the rules that blocked promotion and how to lift them. */
import { formatBytes } from '../ha/patroni/cluster.ts';
import { RULE_TEXTS, type Rule } from '../ha/patroni/rules.ts';
import type { Outage } from '../measure/result.ts';
import type { Scenario } from './model.ts';
import type { Cause, Settings } from './outage-causes.ts';

type Refused = NonNullable<Outage['refused']>;

/** The settings that lift each rule, where there are any. */
const LIFTED: Readonly<Partial<Record<Rule, (servers: readonly string[]) => Settings>>> = {
  nofailover: (servers) => servers.map((name) => `servers.${name}.tags.nofailover=false`),
  watchdog: () => ['patroni.watchdog.mode=automatic'],
  failsafe_mode: () => ['patroni.failsafe_mode=off'],
  synchronous_mode: () => ['patroni.synchronous_mode=off'],
  maximum_lag_on_failover: () => ['patroni.maximum_lag_on_failover=1TB'],
  timeline: () => ['patroni.check_timeline=off'],
};

/** Lists each rule with the standbys that it blocked, using the last reason of each standby. */
export function refusalCause({ patroni }: Scenario, refused: Refused): Cause {
  const rules = [...new Set(refused.map(({ rule }) => rule))];
  const settings: Readonly<Record<string, unknown>> = { ...patroni?.settings };
  const written = (value: unknown) => (typeof value === 'number' ? formatBytes(value) : `${value}`);
  const reasons = rules.map((rule) => {
    const servers = refused.filter((each) => each.rule === rule).map(({ server }) => server);
    const value = settings[rule];
    const name = value === undefined ? rule : `${rule} (${written(value)})`;
    return {
      servers,
      text: `${servers.join(', ')} excluded from promotion by ${name}: ${RULE_TEXTS[rule]}`,
    };
  });
  const lifted = rules.flatMap((rule, i) => LIFTED[rule]?.(reasons[i]!.servers) ?? []);
  const why = reasons.map(({ text }) => text).join('; ');
  return { why, instead: lifted.length > 0 ? [lifted] : [] };
}
