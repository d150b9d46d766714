/** Names the cloud of a scenario, and the vendor from which a design is bought. */
import { hostingOf } from '../../components/wiring/catalog.ts';
import type { Hosting } from '../../components/wiring/rules.ts';
import { cloudOf } from '../../hardware/presets/clouds.ts';
import type { Cloud } from '../../hardware/presets/region-prices.ts';
import type { Current } from '../choose/current.ts';

/** Returns a cloud such as `aws`, a third party such as `neon`, or `own`. */
export function vendorOf({ vendor, cloud, hasOneMachine }: Hosting, region: string): string {
  return hasOneMachine ? 'own' : (vendor ?? cloud ?? cloudOf(region) ?? 'aws');
}

/** Returns the cloud of a scenario's service, or else that of its machine or its region. */
export function scenarioCloud({ storage, machine, region }: Current): Cloud {
  return hostingOf(storage).cloud ?? machine.instance?.cloud ?? cloudOf(region) ?? 'aws';
}
