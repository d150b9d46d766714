/** The options with which `pgherd compare` compares designs. */
import type { Command } from 'commander';
import { WORKLOAD_NAMES } from '../../scenario/workload-names.ts';
import type { InputTexts } from '../../studies/designs/inputs/inputs.ts';
import type { Input } from '../../studies/designs/question.ts';
import { readAvailability } from '../options/availability.ts';
import type { SearchOptions } from '../options/search.ts';
import { collect } from '../options/values.ts';

export interface DesignsOptions extends SearchOptions, InputTexts {
  designs?: string[];
  asWritten?: boolean;
  estimate?: boolean;
  bill?: boolean;
  backups?: boolean;
  availability?: string | false;
  save?: string;
  saveQuestion?: string;
  force?: boolean;
}

/** The name of each input's value, and its help. */
const HELP: Record<Input, readonly [string, string]> = {
  workload: ['kind', `the kind of application: ${WORKLOAD_NAMES.join(', ')} (default: web)`],
  load: [
    'rate',
    'the peak rate of transactions, queries, requests or orders, as in 2000/s, 2000qps or ' +
      '"20k orders per hour" (default: 1000/s, or 20/s for reporting)',
  ],
  cpuTime: [
    'time',
    "the database's CPU time for one request, such as 8ms, or light, typical or heavy " +
      '(default: typical, which is 4ms for the web workload)',
  ],
  server: [
    'type',
    'your current server, such as db.r6g.xlarge or "4 vCPU 16GB"; with --cpu, it gives ' +
      'the load, or with --load too, the CPU time of a transaction',
  ],
  service: [
    'design',
    'the design that you run now, such as aurora (default: inferred from --server and --designs)',
  ],
  cpu: ['share', 'the CPU utilization of that server at the peak, such as 40%'],
  iops: ['n', 'the IOPS of that server at the peak, which size the disks and the working set'],
  reads: ['share', 'the share of transactions that only read (default: 80% for the web workload)'],
  connections: ['n', 'the connections that the application keeps open, busy or idle'],
  data: ['size', 'the size of the tables and indexes, up to 64TB (default: 50GB)'],
  workingSet: [
    'part',
    'how much of the data is in regular use, as a size or a share (default: 5%)',
  ],
  meanLoad: ['part', 'the average load, as a rate or as a share of the peak (default: 100%)'],
  growth: [
    'rate',
    'how fast the load and the data grow: 2x/year for both, 50GB/month for the data alone, ' +
      '2x/year,50GB/month for each apart, or 2x/year,0GB/month for the load alone (repeatable; ' +
      'default: no growth)',
  ],
  period: [
    'time',
    'choose hardware that still suffices after this much time of growth (default: 1y with ' +
      '--growth, and otherwise 90d for a scenario); designs with +own are costed over this time, ' +
      'or 3y if nothing grows',
  ],
  commit: ['term', 'use the prices of instances reserved for 1y or 3y (default: on-demand prices)'],
  region: [
    'name',
    'the cloud region whose prices are used (default: us-east-1, or the usual one in the cloud ' +
      'of your server)',
  ],
  survive: [
    'loss',
    'require recovery from the permanent loss of a host, a zone, a site or the region; for a ' +
      'region, each design gets the cheapest remote copy that suffices (default: zone with --rto ' +
      'or --rpo, or host where there is only one zone)',
  ],
  rto: [
    'time',
    'the longest downtime that such a loss may cause, such as 15min; unlike in drill, the ' +
      'lost part never returns',
  ],
  rpo: ['time', 'the age of the oldest commit that may be lost, such as 5s; 0 allows no loss'],
  machine: [
    'parts',
    "a quote for your own host, as in '16 cores, 128GB, 2TB NVMe', optionally with IOPS, DWPD, " +
      'PLP and a monthly price such as $250; without --designs, it implies those with +own',
  ],
  sites: ['n', 'the number of your own sites, which implies designs with +own (default: 3)'],
  distance: ['length', 'the distance between them, such as 40km, or the round trip (default: 1ms)'],
  instance: ['type', 'give the servers this instance type instead of the cheapest that suffices'],
  utilization: [
    'share',
    'the highest CPU utilization to allow at the peak (default: 50%, or 65% with --server)',
  ],
  replicas: [
    'n',
    'add this many read replicas, or auto for the cheapest (default: as needed, 0 with --designs)',
  ],
  workers: [
    'n',
    'give citus this many workers, or auto for the cheapest number (default: as needed)',
  ],
};

/** The heading of these options in the help. */
const DESIGN_OPTIONS = 'Options for comparing designs:';

/** Returns the flag of an option's key: `--mean-load` for `meanLoad`. */
export function flagOf(key: string): string {
  return `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

type Given = readonly [key: Input | 'designs', text: string];

/** The values are read just before the command runs, because their readers need every design. */
export function addDesignOptions(command: Command): Command {
  const given: Given[] = [];
  const noted = (key: Given[0]) => (text: string, earlier?: string) => {
    // The load and the data may each have their own --growth.
    const value = key === 'growth' && earlier ? `${earlier},${text}` : text;
    given.push([key, value]);
    return value;
  };
  command.hook('preAction', () => readValues(command, given.splice(0)));
  command
    .optionsGroup(DESIGN_OPTIONS)
    .option(
      '--designs <names>',
      'run these designs, separated by commas; `pgherd designs` lists them (default: estimate ' +
        'all, and run the recommended ones)',
      noted('designs'),
    );
  for (const [input, [value, help]] of Object.entries(HELP))
    command.option(`${flagOf(input)} <${value}>`, help, noted(input as Input));
  return command
    .option('--estimate', 'only estimate the designs, and run none of them')
    .option('--no-backups', 'leave backups out of the designs and their prices')
    .option(
      '--slo <check>',
      "require this check, such as 'latency.p99 < 20ms' (repeatable)",
      collect,
    )
    .option(
      '--availability <share>',
      'require this expected availability, such as 99.95%',
      readAvailability,
    )
    .option(
      '--no-availability',
      'do not estimate availability, which saves time; with --as-written, run no failure',
    )
    .option('--save <folder>', 'write each design as a scenario into this folder')
    .option(
      '--save-question <file>',
      'write a scenario with these options in its `compare` section',
    )
    .optionsGroup('Options:');
}

/** Refuses the first value that is invalid, and turns `--designs` into a list of names. */
async function readValues(command: Command, given: readonly Given[]): Promise<void> {
  if (given.length === 0) return;
  const { READERS, readDesigns } = await import('../../studies/designs/question.ts');
  for (const [key, text] of given) {
    const read = key === 'designs' ? readDesigns(text) : READERS[key](text.trim());
    if (!read.ok) {
      const { flags } = command.options.find(({ long }) => long === flagOf(key))!;
      const why = read.why.replace(/[^?]$/, '$&.').replace(/^./, (first) => first.toUpperCase());
      command.error(`error: option '${flags}' argument '${text}' is invalid. ${why}`);
    }
    // The other options keep their text, so that a page can repeat the command.
    if (key === 'designs') command.setOptionValueWithSource(key, read.value, 'cli');
  }
}
