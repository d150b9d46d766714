import { relative } from 'node:path';

/**
 * Whether npm runs `prepare` so that the checkout itself can be used, as in `npm ci` and
 * `npx pgherd`. It also runs that script to pack or link the checkout, and to install it into
 * another project, and those need the whole package.
 */
export function isInstallingCheckout(env: NodeJS.ProcessEnv, checkout: string): boolean {
  const { npm_command: command = '', npm_config_local_prefix: project } = env;
  if (project === undefined || env['npm_config_global'] === 'true') return false;
  return /^(ci|install.*|exec)$/.test(command) && relative(project, checkout) === '';
}
