/** Finds the holder of a role in the real cluster. `../simulated-aims.ts` is its counterpart. */
import { existsSync, readFileSync, watch } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { answerTo, type RoleProbe } from './probe.ts';
import { type Aim, LAB } from './protocol.ts';

const POLL_MS = 40;
const SYNCHRONOUS = `SELECT ARRAY(SELECT host(client_addr) FROM pg_stat_replication
  WHERE sync_state IN ('sync', 'quorum'))`;

/** Waits until the role has a holder, and returns its name. */
export function holderOf(
  { role, faults }: Aim<unknown>,
  probes: readonly RoleProbe[],
  earlierTargets: readonly string[],
): Promise<string> {
  const primaries = () => probes.filter((each) => each.host.isUp && each.role === 'primary');
  switch (role) {
    case 'primary':
      return poll(() => primaries()[0]?.server);
    case 'new primary':
      return poll(() => primaries().find(({ server }) => !earlierTargets.includes(server))?.server);
    case 'synchronous standby':
      return poll(async () => {
        const [primary] = primaries();
        const addresses = primary && (await answerTo<string[]>(primary.host, SYNCHRONOUS));
        return probes.find(({ host }) => host.isUp && addresses?.includes(host.plan.address))
          ?.server;
      }, 10 * POLL_MS);
    case 'etcd leader':
      return poll(() => Object.keys(faults).sort((a, b) => lastTermLed(b) - lastTermLed(a))[0]);
    case 'server being promoted':
      return nextPromotion(probes);
    case 'server being rewound':
      return poll(() => probes.find(isBeingRewound)?.server);
  }
}

async function poll(
  find: () => string | undefined | Promise<string | undefined>,
  periodMs = POLL_MS,
): Promise<string> {
  for (;;) {
    const found = await find();
    if (found !== undefined) return found;
    await sleep(periodMs);
  }
}

function lastTermLed(member: string): number {
  const log = readFileSync(`${LAB}/logs/${member}.log`, 'utf8');
  return Number([...log.matchAll(/became leader at term (\d+)/g)].at(-1)?.[1] ?? 0);
}

/** Both pg_ctl and pg_promote() create the file `promote`, which exists too briefly for a poll. */
function nextPromotion(probes: readonly RoleProbe[]): Promise<string> {
  return new Promise((resolve) => {
    for (const { server, host } of probes) {
      const data = `${host.plan.home}/data`;
      if (existsSync(data)) watch(data, (_, file) => file === 'promote' && resolve(server));
    }
  });
}

function isBeingRewound({ role, host }: RoleProbe): boolean {
  const isRewind = (word: string) => word.includes('--source-server');
  return role === 'down' && host.processes().some(({ words }) => words.some(isRewind));
}
