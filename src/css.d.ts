/** Style sheets that browser scripts import; the build bundles them (see `cli/assets.ts`). */
declare module '*.css';
