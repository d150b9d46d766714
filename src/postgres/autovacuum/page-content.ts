/** Tuple counts of a heap page, for ANALYZE's sample and for the check before truncation. */
import type { PagePopulation } from '../heap/page-population.ts';

/** `dead` includes dead line pointers (heapam_scan_analyze_next_tuple). */
export function contentOf(pages: PagePopulation, block: number): { live: number; dead: number } {
  const entry = pages.find(block);
  if (entry < 0) return { live: pages.loadedRows(block), dead: 0 };
  return { live: pages.live(entry), dead: pages.dead(entry) + pages.stubs(entry) };
}

/** Whether a page is empty and can be truncated. */
export function isEmpty(pages: PagePopulation, block: number): boolean {
  const { live, dead } = contentOf(pages, block);
  return live + dead === 0;
}
