/** Which failures count as catches. A test that only notices a change has no oracle. */

/** Paths in `test/`, without the ending that gives the kind of the file. */
const UNCOUNTED_FILES = [
  // Digests, and the model's own recorded output.
  /^(determinism|compatibility)\//,
  /^(package|postgres\/transcripts|ha\/raft\/transcripts|scenarios\/figures)$/,
  // The output and the tables that the manual and the reports show.
  /^guides\//,
  /^(docs|readme|report\/reference|validation\/fidelity-cloud-rules)$/,
  // Recorded amounts of work.
  /^bench\/budgets$/,
  // Patches that quote lines of the source, and rules for the text of the source.
  /^(planted|mutants|scripts)\//,
  /^(architecture|exact-types|extending|line-length|links|one-home|tidy)$/,
  /^cli\/start-up$/,
];

const DIGEST = /\b(?=\d*[a-f])[0-9a-f]{16}\b/;

export function isCountedFile(file: string): boolean {
  const name = file.replace(/^test\/|(\.slow)?\.test\.ts$/g, '');
  return !UNCOUNTED_FILES.some((pattern) => pattern.test(name));
}

/** Whether the failure of a test in a counted file shows more than a new digest or snapshot. */
export function isCountedFailure(title: string, message: string): boolean {
  return !/\bdigests?\b/.test(title) && !/^Snapshot /.test(message) && !DIGEST.test(message);
}
