/** The part of a schema or a statement that a warning is about. */

export const SUBJECT_KINDS = [
  ...(['database', 'extension', 'extensions', 'table', 'unlogged table', 'index'] as const),
  ...(['function', 'procedure', 'trigger', 'trigger function', 'rule', 'DO block'] as const),
  ...(['storage parameter', 'statement', 'plan', "clients' search_path"] as const),
];

/** Without a kind, the name is a whole phrase, such as `event triggers`. */
export interface SqlSubject {
  readonly kind: (typeof SUBJECT_KINDS)[number] | null;
  readonly name: string;
}

/** Returns a subject without its article, such as `function audit`. */
export function subjectName({ kind, name }: SqlSubject): string {
  return [kind, name].filter(Boolean).join(' ');
}

/** Returns a subject as a sentence has it, such as `the function audit`. */
export function subjectText(subject: SqlSubject): string {
  return subject.kind === null ? subject.name : `the ${subjectName(subject)}`;
}
