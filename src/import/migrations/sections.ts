/** Removes the part of a migration file that undoes it. */

interface Markers {
  readonly tool: string;
  /** Null if the file begins with its up section. */
  readonly up: RegExp | null;
  readonly down: RegExp;
}

const MARKERS: readonly Markers[] = [
  {
    tool: 'goose',
    up: /^[ \t]*--[ \t]*\+goose[ \t]+up\b/im,
    down: /^[ \t]*--[ \t]*\+goose[ \t]+down\b/im,
  },
  { tool: 'dbmate', up: /^--[ \t]*migrate:up\b/m, down: /^--[ \t]*migrate:down\b/m },
  {
    tool: 'sql-migrate',
    up: /^--[ \t]*\+migrate[ \t]+up\b/im,
    down: /^--[ \t]*\+migrate[ \t]+down\b/im,
  },
  {
    tool: 'node-pg-migrate',
    up: /^--[ \t-]*up migration[ \t]*$/im,
    down: /^--[ \t-]*down migration[ \t]*$/im,
  },
  { tool: 'Play', up: /^(?:#|--)[ \t-]*!Ups\b/m, down: /^(?:#|--)[ \t-]*!Downs\b/m },
  { tool: 'tern', up: null, down: /^---- create above \/ drop below ----/m },
  { tool: 'MyBatis', up: null, down: /^--[ \t]*\/\/[ \t]*@UNDO\b/m },
];

function markersOf(text: string): Markers | undefined {
  return MARKERS.find(({ up, down }) => (up ?? down).test(text));
}

/** The tool whose comments divide the text into up and down sections; null if there is none. */
export function sectionTool(text: string): string | null {
  return markersOf(text)?.tool ?? null;
}

/** Returns the text with empty lines in place of its down sections, so that positions stay. */
export function upSections(text: string): string {
  const markers = markersOf(text);
  if (markers === undefined) return text;
  let isUp = true;
  const lines = text.split('\n').map((line) => {
    const startsUp = markers.up?.test(line) === true;
    if (startsUp || markers.down.test(line)) isUp = startsUp;
    const isComment = startsUp || (markers.tool === 'Play' && line.startsWith('#'));
    return isUp && !isComment ? line : '';
  });
  return lines.join('\n');
}
