import type { Lesson } from './protocol.ts';

export const LESSONS: readonly Lesson[] = [];
