import { COMPONENTS } from '../../components/catalog.ts';
import { MANAGERS } from '../../components/managers/catalog.ts';
import type { ScenarioDocument } from '../document/document.ts';
import type { ResolveOptions } from '../resolve/context.ts';
import { Expansion } from './expansion.ts';
import { inlineFiles } from './files.ts';
import { expandSettings } from './settings.ts';

/**
 * Rewrites a document's values so that they name no file and hold no pasted configuration. This
 * happens after `--set` and variants have made their changes, and before the schema is checked.
 */
export function expand(document: ScenarioDocument, options: ResolveOptions): Expansion {
  const expansion = new Expansion(document, options);
  inlineFiles(expansion);
  expandSettings(
    expansion,
    MANAGERS.flatMap((each) => each.expand?.(expansion) ?? []),
  );
  for (const component of COMPONENTS) component.expand?.(expansion);
  return expansion;
}
