/** The design that all others build on. */
import { SELF_MANAGED } from './hosting.ts';
import type { Design } from './rules.ts';

export const single: Design = {
  name: 'single',
  summary: 'one self-managed server, without a standby',
  hosting: SELF_MANAGED,
  comments: {},
  wire: (wiring) => ({ writes: wiring.primary }),
};
