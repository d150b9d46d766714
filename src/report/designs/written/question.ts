/** States the question that the review of a topology answers. */

import { counted, formatBytes, formatSeconds, significant } from '../../../kernel/format.ts';
import { formatTransactionRate } from '../../../studies/designs/load-text.ts';
import type { Link, WrittenFigures } from '../../../studies/review/result.ts';
import { listed } from '../../drill/wording.ts';

/** Of more links between regions than this, only the range is stated. */
const MOST_LINKS = 3;

/** States the load, the data, the weight of a transaction and the network's round trips. */
export function describeQuestion(
  { question, machines }: WrittenFigures,
  lead = 'Reviewed for',
): string {
  const { load, dataBytes, statements, cpuSeconds, links } = question;
  const rate =
    load > 0 ? `${formatTransactionRate(significant(load, 3))} at the peak` : 'only jobs';
  const hasShards = machines.filter(({ standbyOf }) => standbyOf === null).length > 1;
  const data = `${formatBytes(dataBytes)} of data${hasShards ? ' on the largest server' : ''}`;
  const needs = [
    ...(statements ? [counted(Math.round(statements), 'round trip')] : []),
    ...(cpuSeconds ? [`${formatSeconds(cpuSeconds)} of the servers’ CPU time`] : []),
  ];
  const weight = needs.length > 0 ? ` A transaction takes on average ${listed(needs)}.` : '';
  return `${lead} ${rate} and ${data}.${weight} A round trip takes ${describeLinks(links)}.`;
}

function describeLinks(links: readonly Link[]): string {
  const distant = new Set(links.map(nameRegions).filter((each) => each !== null));
  const placeOf = (link: Link): string => {
    const regions = nameRegions(link);
    if (regions !== null) return `between ${distant.size > MOST_LINKS ? 'regions' : regions}`;
    return link.zones[0] === link.zones[1] ? 'within a zone' : 'between zones';
  };
  const nearestFirst = links.toSorted((a, b) => a.roundTrip - b.roundTrip);
  const parts = [...Map.groupBy(nearestFirst, placeOf)].map(([place, alike]) => {
    const times = alike.map(({ roundTrip }) => roundTrip);
    const ends = new Set(
      [Math.min(...times), Math.max(...times)].map((each) => formatSeconds(each)),
    );
    return `${[...ends].join(' to ')} ${place}`;
  });
  return listed(parts);
}

/** Returns null for a link within one region. */
function nameRegions({ regions }: Link): string | null {
  return regions[0] === regions[1] ? null : regions.toSorted().join(' and ');
}
