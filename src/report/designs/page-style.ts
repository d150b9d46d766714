/** The CSS of the page of a comparison. Print leaves out whatever the reader has left folded. */
export const PAGE_CSS = `
@media screen { body { margin-top: .8rem; } #failures tr > * { padding-block: .2rem; } }
.answer { margin-top: .7rem; padding-block: .6rem; } .answer p { font-size: 1.05rem; }
h1 time { margin-left: .5em; color: var(--faint); font-size: .6em; font-weight: 400; }
nav { margin: .5rem 0 0; } h2 { margin: 1.4rem 0 .5rem; }
main details > :not(summary) { margin-left: 0; } summary { color: var(--accent); }
dl { display: grid; grid-template-columns: repeat(auto-fill, minmax(max(10rem, 30%), 1fr));
  gap: .4rem 1rem; margin: 0; }
dt { color: var(--faint); font-size: .9em; } dd { margin: 0; font-weight: 600; }
:is(#failures, #bill, #alternatives) .figures { width: 100%; }
#bill tbody tr:last-child > * { font-weight: 600; border-top: 1px solid var(--rule); }
:is(#assumptions, #growth) ul { padding-left: 1.1rem; font-size: .9em; }
.figures.of-designs td { white-space: nowrap; }
.figures.of-designs tbody th { overflow-wrap: normal; }
@media screen and (min-width: 56rem) { .figures.of-designs tbody th { white-space: nowrap; } }
#overview .figures tbody th, .client-groups .figures tbody th { white-space: pre; }
.topology-review td { white-space: normal; } .topology-review h3 { margin: 1rem 0 .3rem; }
@page { margin: 14mm; }
@media print {
  details:not([open]), #appendix:not(:has([open])), #command { display: none; }
  body { line-height: 1.4; } p { margin-block: .4rem; } footer { margin: 1rem 0 0; }
  #failures, #topology, #bill, #growth, .overview { break-inside: avoid; }
  .topology-review { break-before: page; }
  #topology svg { max-height: 105mm; min-width: 0 !important; }
  #failures .figures { font-size: 9.5px; } #bill .figures { font-size: 10px; }
  #bill tr > * { padding-block: .1rem; }
  .figures.of-designs td.text { white-space: normal; }
  .overview { grid-template-columns: minmax(0, 1fr) 36%; font-size: inherit; }
  .overview table.figures, .overview p.why, .role { font-size: 9px; }
}`;
