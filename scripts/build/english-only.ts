import type { Plugin } from 'esbuild';

/** Leaves zod's translations out of a bundle. They would be a tenth of the player's worker. */
export const englishOnly: Plugin = {
  name: 'english-only',
  setup: (bundler) =>
    bundler.onLoad({ filter: /zod.v4.locales.index\.js$/ }, () => ({
      contents: "export { default as en } from './en.js';",
    })),
};
