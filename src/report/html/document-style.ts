/** The CSS of the pages of run, compare, capacity and size, in addition to the shared look. */
export const DOCUMENT_STYLE = `
body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
.wide { overflow-x: auto; }
.figures td { text-align: right; white-space: nowrap; padding-left: 1.6rem;
  background: linear-gradient(90deg, var(--bar) var(--share, 0%), #0000 0) no-repeat
    .8rem / calc(100% - .8rem); }
.figures th { white-space: pre; } .figures thead th + th { text-align: right; }
.dot { display: inline-block; width: .65em; height: .65em; border-radius: 50%; margin-right: .4em; }
.legend { color: var(--ink); } .legend .dot { margin-left: 1em; }
figure { margin: 1rem 0; } svg { width: 100%; height: auto; display: block; }
svg text { font-size: 11px; fill: var(--faint); }
.grid path { stroke: var(--rule); stroke-width: .7; }
.faults path { stroke: var(--bad); stroke-dasharray: 3 3; } .faults text { fill: var(--bad); }
.lines path { fill: none; stroke-width: 1.6; stroke-opacity: .85; stroke-linejoin: round; }
.values rect { fill: #0000; } .values rect:hover { fill: var(--bar); }
.phases { display: flex; height: 1.7rem; margin: .2rem 0; font-size: .8rem; color: #111; }
.phases span { overflow: hidden; white-space: nowrap; text-overflow: clip; padding: .2rem 0;
  text-indent: .3rem; border-right: 1px solid var(--paper); min-width: 0; }
.why td:not(:last-child) { white-space: nowrap; }
.waits { width: 100%; } .waits td:last-child { width: 100%; padding-right: 0; }
.waits td:first-child { white-space: nowrap; vertical-align: middle; }
.events b { font-weight: normal; color: var(--bad); }
.events td:first-child { text-align: right; color: var(--faint); white-space: nowrap; }
summary { cursor: pointer; margin: .6rem 0; } summary strong { font-size: 1.05rem; }
footer { margin: 3rem 0 1rem; border-top: 1px solid var(--rule); padding-top: .6rem; }
@media print { .values { display: none; } }
`;
