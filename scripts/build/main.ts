/**
 * `npm run build` builds the package, and with `--program` only what running needs. With
 * `--prepare`, the choice follows from the npm command that is running.
 */
import { CHECKOUT } from './freshness.ts';
import { isInstallingCheckout } from './prepare.ts';
import { buildPackage, buildProgram } from './stages.ts';

const isProgramEnough =
  process.argv.includes('--program') ||
  (process.argv.includes('--prepare') && isInstallingCheckout(process.env, CHECKOUT));
await (isProgramEnough ? buildProgram() : buildPackage());
