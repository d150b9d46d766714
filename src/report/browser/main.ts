/** The script of report pages: draws the chart sections that `charts/sections.ts` embeds. */
import { unpack } from '../charts/packing.ts';
import { drawSection } from './section.ts';

for (const data of document.querySelectorAll('.charts > script[type="application/json"]'))
  drawSection(data.parentElement!, unpack(data.textContent ?? ''));
