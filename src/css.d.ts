/** Style sheets that browser scripts import; the build bundles them (see `platform/assets.ts`). */
declare module '*.css';
