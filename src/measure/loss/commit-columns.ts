/** Rows per chunk. Chunks are appended and never copied: a run may have 100 million commits. */
const ROW_BITS = 12;
const ROWS = 1 << ROW_BITS;

/** Numbers per row: the LSN, the time, and the session, branch and flag packed into one. */
const WIDTH = 3;
const SESSIONS = 0x1_0000_0000;

/** Acknowledged (or unknown) commits as rows of numbers: 24 bytes each. */
export class CommitColumns {
  length = 0;
  private readonly pieces: Float64Array[] = [];

  /** `unreplicated` is 1 if the client was warned that the wait for standbys was cancelled. */
  push(session: number, branch: number, lsn: number, at: number, unreplicated: number): void {
    const row = this.length++;
    const place = WIDTH * (row & (ROWS - 1));
    if (place === 0) this.pieces.push(new Float64Array(WIDTH * ROWS));
    const piece = this.pieces[row >>> ROW_BITS]!;
    piece[place] = lsn;
    piece[place + 1] = at;
    piece[place + 2] = (2 * branch + unreplicated) * SESSIONS + (session >>> 0);
  }

  lsn(row: number): number {
    return this.field(row, 0);
  }

  at(row: number): number {
    return this.field(row, 1);
  }

  session(row: number): number {
    return this.field(row, 2) | 0;
  }

  /** The branch index; -1 if the server never inserted the commit record. */
  branch(row: number): number {
    return Math.floor(this.field(row, 2) / SESSIONS) >> 1;
  }

  isUnreplicated(row: number): boolean {
    return (Math.floor(this.field(row, 2) / SESSIONS) & 1) === 1;
  }

  private field(row: number, field: number): number {
    return this.pieces[row >>> ROW_BITS]![WIDTH * (row & (ROWS - 1)) + field]!;
  }
}
