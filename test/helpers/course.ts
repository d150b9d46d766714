/** The names of the bundled scenarios whose questions make up the course, in its order. */
import { basename, join } from 'node:path';
import { ROOT } from '../../scripts/shared/source.ts';
import { readCourse } from '../../src/cli/play/course.ts';

export const COURSE = readCourse(join(ROOT, 'scenarios')).sources.map(({ file }) =>
  basename(file, '.yaml'),
);
