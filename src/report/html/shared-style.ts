/** The CSS that all pages share, for light mode, dark mode and print. */

/** Colours that change with the colour scheme, as [light, dark]. */
const COLOURS = {
  ink: ['#1b1f24', '#e4e7eb'],
  faint: ['#5b6470', '#9aa3ae'],
  rule: ['#d8dce2', '#3a4048'],
  paper: ['#ffffff', '#16191d'],
  panel: ['#f4f6f9', '#1f242b'],
  accent: ['#2757c4', '#8db0ff'],
  bar: ['#4269d026', '#7d9cf040'],
  good: ['#1f7a35', '#6fcf7f'],
  bad: ['#c0362c', '#ff8a7a'],
  doubtful: ['#8f5b00', '#e8b04a'],
} as const;

/** The colours of variants and lines, as [light, dark]: `--series-0` and so on. */
export const SERIES = [
  ['#0072b2', '#56b4e9'],
  ['#d55e00', '#ff9147'],
  ['#009e73', '#3fd0a0'],
  ['#a23bb8', '#d98cf0'],
  ['#b08800', '#f0e442'],
  ['#222a35', '#e4e7eb'],
  ['#e0457b', '#ff7fa8'],
  ['#7a8696', '#8793a3'],
] as const;

function variables(scheme: 0 | 1): string {
  const named = Object.entries(COLOURS).map(([name, pair]) => `--${name}: ${pair[scheme]};`);
  return [...named, ...SERIES.map((pair, i) => `--series-${i}: ${pair[scheme]};`)].join(' ');
}

/** The variables and the style of plain elements. Print is always light. */
export const LOOK = `
:root { color-scheme: light; ${variables(0)}
  --sans: system-ui, sans-serif; --mono: ui-monospace, monospace; --radius: 6px; }
@media screen and (prefers-color-scheme: dark) { :root { color-scheme: dark; ${variables(1)} } }
*, ::before, ::after { box-sizing: border-box; }
body { margin: 0; color: var(--ink); background: var(--paper); font: 15px/1.5 var(--sans); }
h1 { font-size: 1.6rem; line-height: 1.25; margin: 0; }
h2 { font-size: 1.2rem; margin: 2.6rem 0 .7rem; }
h3 { font-size: 1rem; margin: 1.3rem 0 .4rem; }
a { color: var(--accent); }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 2px; }
code, pre { font: .92em/1.5 var(--mono); }
button, select, input { font: inherit; color: inherit; }
button, select { background: var(--panel); border: 1px solid var(--rule);
  border-radius: var(--radius); padding: .15rem .6rem; cursor: pointer; }
summary { cursor: pointer; }
table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { padding: .2rem .8rem .2rem 0; text-align: left; vertical-align: top; font-weight: normal; }
thead th { font-weight: 600; border-bottom: 1px solid var(--rule); vertical-align: bottom; }
.facts, .why { color: var(--faint); }
.good { color: var(--good); } .bad { color: var(--bad); } .doubtful { color: var(--doubtful); }
.dot { display: inline-block; width: .65em; height: .65em; border-radius: 50%; margin-right: .4em; }
@media print { * { print-color-adjust: exact; } h1, h2, h3, summary { break-after: avoid; }
  tr, figure { break-inside: avoid; } }
`;
