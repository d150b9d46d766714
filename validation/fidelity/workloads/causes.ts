/** The causes of the remaining misses. */

/** Each cause, with the workloads and figures that it explains, such as `queue buffers`. */
export const CAUSES: readonly (readonly [misses: readonly string[], cause: string])[] = [
  [
    ['documents CPU', 'sessions CPU', 'billing CPU'],
    'The kit completes hashes, uuids and documents in SQL, since pgbench draws only ' +
      'numbers. The prediction lacks that work. Its share of the error was not measured.',
  ],
  [
    ['forum CPU', 'ledger CPU', 'rate-limits CPU'],
    'Writes take more CPU time beside select-only than the default costs say. Each of these ' +
      'is within the target on the other version.',
  ],
  [
    [
      'rentals CPU',
      'web CPU',
      'web-heavy CPU',
      'reporting-light CPU',
      'reporting CPU',
      'reporting-heavy CPU',
    ],
    'Long computations take less CPU time than predicted, mainly on version 18; the model has' +
      ' the same costs for all versions. The busy host may also have slowed select-only more ' +
      'than them.',
  ],
  [
    ['sessions WAL'],
    'A table reaches its vacuum threshold late in the run, so chance decides whether a vacuum' +
      " runs, and probably whether it or a statement logs a page's image. Real runs of " +
      '`sessions` without that vacuum were within 5% in total. Its reader logs 276 to 440 ' +
      'bytes a call in real runs, and 217 to 393 with eight seeds of the model.',
  ],
  [
    ['forum WAL', 'rate-limits WAL', 'web WAL', 'reporting-heavy WAL'],
    'These rest on 3 to 53 full-page images, which go to the statement that first touches a ' +
      'page after a checkpoint. Each is no miss on the other version. With eight seeds, the ' +
      'model logs 0 to 6 images in `rate-limits` (real: 6) and 0 to 5 in `reporting-heavy` (3), ' +
      'so chance explains those. It logs 69 to 84 in `forum` (53, and 75 on version 18) and 0 ' +
      'to 5 in `web` (9, and 1 on version 15), where chance is likely but not shown.',
  ],
];
