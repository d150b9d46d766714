import { expect, test } from 'vitest';
import { isInstallingCheckout } from '../../scripts/build/prepare.ts';

test.each([
  ['npm ci', 'ci', '/pgherd', true],
  ['npm cit', 'install-ci-test', '/pgherd', true],
  ['npx pgherd', 'exec', '/pgherd', true],
  ['npm pack', 'pack', '/pgherd', false],
  ['npm link', 'link', '/pgherd', false],
  ['an install from git into a project', 'install', '/project', false],
  ['another package manager', undefined, undefined, false],
])('%s builds as much as it needs', (_, npm_command, npm_config_local_prefix, isProgramEnough) => {
  const env = { npm_command, npm_config_local_prefix };
  expect(isInstallingCheckout(env, '/pgherd/')).toBe(isProgramEnough);
});
