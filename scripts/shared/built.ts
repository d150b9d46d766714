/**
 * Imports a module of the built package, which is what users run. The caller supplies the types.
 */
export const built = (path: string) => import(new URL(`../../dist/${path}`, import.meta.url).href);
