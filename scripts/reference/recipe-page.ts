/** The page with the commands that collect a running cluster's files. */
import { RECIPE_CLOSING, RECIPE_OPENING, recipeLines } from '../../src/import/folder/recipe.ts';
import type { Page } from './markdown.ts';

export function recipePage(): Page {
  return {
    file: 'running-cluster.md',
    title: 'The files of a running cluster',
    summary: 'The read-only commands that collect what a drill needs',
    blocks: [
      'pgherd does not read Ansible, Terraform source or other templates. Give it the files that ' +
        'they deploy. For a managed service or a Kubernetes operator, give ' +
        '[its description](import-topology.md#what-each-file-gives) instead.',
      RECIPE_OPENING.join('\n'),
      ['```sh', ...recipeLines(), '```'].join('\n'),
      RECIPE_CLOSING.join('\n'),
    ],
  };
}
