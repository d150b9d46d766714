import { readFileSync } from 'node:fs';

/** The entry point of each browser script, which the build bundles into one file. */
export const SCRIPTS = {
  report: 'src/report/browser/main.ts',
  player: 'src/player/page/main.ts',
  'player-worker': 'src/player/worker.ts',
} as const;

/** The package root, whether this runs from `src/platform`, `dist/platform` or `dist/bin`. */
export const ROOT = new URL('../../', import.meta.url);
export const ASSETS = new URL('dist/assets/', ROOT);

/** Returns a bundled script, the style sheets that it imports, or the course's scenarios. */
export function asset(name: `${keyof typeof SCRIPTS}.${'js' | 'css'}` | 'course.json'): string {
  return readFileSync(new URL(name, ASSETS), 'utf8');
}

/** Returns the script and style sheet of the charts in reports. */
export function reportAssets(): { script: string; style: string } {
  return { script: asset('report.js'), style: asset('report.css') };
}
