/** The report's CSS, for light mode, dark mode and print. */
export const STYLE_SHEET = `
:root { color-scheme: light dark; --ink: #1b1f24; --faint: #6b7280; --rule: #d8dce2;
  --paper: #fff; --bar: #4269d026; --bad: #c0362c; --good: #2b8a3e; --doubtful: #a66a00; }
@media (prefers-color-scheme: dark) { :root { --ink: #e4e7eb; --faint: #9aa3ae; --rule: #3a4048;
  --paper: #16191d; --bar: #7d9cf040; --bad: #ff8a7a; --good: #6fcf7f; --doubtful: #e8b04a; } }
body { max-width: 62rem; margin: 2rem auto; padding: 0 1rem; color: var(--ink);
  background: var(--paper); font: 15px/1.5 system-ui, sans-serif; }
h1 { font-size: 1.5rem; margin: 0; } h2 { font-size: 1.15rem; margin: 2.2rem 0 .6rem; }
h3 { font-size: 1rem; margin: 1.2rem 0 .4rem; }
.facts, figcaption, .why, footer { color: var(--faint); }
.good { color: var(--good); } .bad { color: var(--bad); } .doubtful { color: var(--doubtful); }
code { font: .92em ui-monospace, monospace; }
.wide { overflow-x: auto; }
table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { padding: .2rem .8rem .2rem 0; text-align: left; vertical-align: top; font-weight: normal; }
thead th { font-weight: 600; border-bottom: 1px solid var(--rule); white-space: nowrap; }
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
