import { join } from 'node:path';
import type { Program } from '../program.ts';
import { APP, type Site } from '../site.ts';

const command = (site: Site, ...words: string[]) => [
  ...['sysbench', join(site.packages, 'usr/share/sysbench/oltp_read_write.lua')],
  ...['--db-driver=pgsql', '--pgsql-host=127.0.0.1', `--pgsql-port=${site.server.port}`],
  ...[`--pgsql-user=${APP}`, `--pgsql-password=${APP}`, `--pgsql-db=${APP}`],
  ...['--tables=4', '--table-size=100000', '--rand-seed=1', ...words],
];

const environment = (site: Site) => ({ LUA_PATH: join(site.packages, 'usr/share/sysbench/?.lua') });

export const PROGRAM: Program = {
  title: 'sysbench',
  description:
    '`oltp_read_write` on four tables of 100,000 rows, with prepared statements and its default, ' +
    'skewed keys. A request is a transaction of 18 statements.',
  packages: { registry: 'Debian', names: ['sysbench'] },
  rate: 80,
  canSaturate: true,
  log: { format: 'stderr', sampleRate: 0.5 },
  async populate(site) {
    site.run(command(site, 'prepare'), environment(site));
  },
  async start(site, rate) {
    const words = ['--threads=8', `--rate=${rate}`, '--time=3600', '--report-interval=1', 'run'];
    const child = site.launch(command(site, ...words), environment(site));
    const progress = { completed: 0, failures: [] as string[] };
    child.stdout!.on('data', (text) => {
      for (const [, tps] of String(text).matchAll(/tps: ([\d.]+)/g)) progress.completed += +tps!;
      progress.failures.push(...(String(text).match(/^FATAL.*/gm) ?? []));
    });
    return { progress: () => ({ ...progress }), stop: async () => void child.kill() };
  },
};
