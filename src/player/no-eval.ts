/** Keeps zod from generating code, which the page's security policy forbids. Import it first. */
import { z } from 'zod';

z.config({ jitless: true });
