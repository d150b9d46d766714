/** The figures from which the size of backups and the time of a restore follow. */

import type { WalRates } from '../../../postgres/steady/steady-wal.ts';
import { allOf, componentFamily, type Meter } from '../../family.ts';
import { lower } from '../../meaning.ts';

/** A cluster that has backups. */
export interface BackedUp {
  /** The name of its first primary. */
  readonly primary: string;
  dataBytes(): number;
  /** Starts observing. The function returns the steady rates of WAL since. */
  startRates(): (isUnweighted?: boolean) => WalRates;
}

function clusterMeter(cluster: BackedUp): Meter {
  let rates = cluster.startRates();
  return {
    restart() {
      rates = cluster.startRates();
    },
    report(sheet) {
      const prefix = `servers.${cluster.primary}.backup`;
      const { all, images } = rates(sheet.isInDiscountedJob);
      sheet.put(`${prefix}.data_size`, cluster.dataBytes());
      sheet.put(`${prefix}.wal_rate`, all);
      sheet.put(`${prefix}.fpi_rate`, images);
    },
  };
}

export const backupFamily = componentFamily<readonly BackedUp[]>(
  {
    topic: 'Backups',
    metrics: [
      {
        name: 'servers.<server>.backup.data_size',
        meaning: lower('space', 'backup data size'),
        kind: 'number',
        unit: 'bytes',
        judgedBy: 'total',
        scaling: 'highest',
        doc: 'The size of a full backup, for the first primary of a cluster that has backups.',
      },
      {
        name: 'servers.<server>.backup.wal_rate',
        meaning: lower('wal', 'backup WAL rate'),
        kind: 'number',
        unit: 'bytes/s',
        judgedBy: 'window',
        scaling: 'mean',
        doc:
          'The WAL of that cluster over whole checkpoint cycles, estimated if the run is ' +
          'shorter. The padding of segments that archive_timeout closes does not count.',
      },
      {
        name: 'servers.<server>.backup.fpi_rate',
        meaning: lower('wal', 'rate of archived full-page images'),
        kind: 'number',
        unit: 'bytes/s',
        judgedBy: 'window',
        scaling: 'mean',
        doc: 'The part of `wal_rate` that consists of full-page images.',
      },
    ],
  },
  (clusters) => allOf(clusters.map(clusterMeter)),
);
