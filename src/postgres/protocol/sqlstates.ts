/** Condition names (errcodes.txt) of the SQLSTATEs that simulated servers and drivers return. */
const NAMES = new Map(
  `08001 sqlclient_unable_to_establish_sqlconnection
08006 connection_failure
08007 transaction_resolution_unknown
0A000 feature_not_supported
22000 data_exception
23502 not_null_violation
23503 foreign_key_violation
23505 unique_violation
23514 check_violation
25001 active_sql_transaction
25006 read_only_sql_transaction
25P01 no_active_sql_transaction
25P02 in_failed_sql_transaction
25P03 idle_in_transaction_session_timeout
25P04 transaction_timeout
28000 invalid_authorization_specification
2BP01 dependent_objects_still_exist
3B001 invalid_savepoint_specification
3D000 invalid_catalog_name
34000 invalid_cursor_name
40001 serialization_failure
40P01 deadlock_detected
42501 insufficient_privilege
42601 syntax_error
42703 undefined_column
42704 undefined_object
42710 duplicate_object
42809 wrong_object_type
42P01 undefined_table
42P03 duplicate_cursor
42P07 duplicate_table
53100 disk_full
53200 out_of_memory
53300 too_many_connections
53400 configuration_limit_exceeded
54000 program_limit_exceeded
55000 object_not_in_prerequisite_state
55006 object_in_use
55P03 lock_not_available
57014 query_canceled
57P01 admin_shutdown
57P03 cannot_connect_now
57P04 database_dropped
57P05 idle_session_timeout
58P01 undefined_file
P0001 raise_exception
XX000 internal_error`
    .split('\n')
    .map((line) => line.split(' ') as [string, string]),
);

export function conditionName(sqlstate: string): string {
  return NAMES.get(sqlstate) ?? sqlstate;
}

/** Plain words for the condition names that are long, obscure or come only from a proxy. */
const CONDITIONS: Readonly<Record<string, string>> = {
  '08001': 'could not connect',
  '08007': 'commit outcome unknown',
  '08P01': 'protocol violation',
  '25006': 'read-only transaction',
  '25P03': 'idle transaction timeout',
  '28000': 'not authorized',
  '55000': 'object in the wrong state',
};

/** Describes a SQLSTATE for people: `deadlock detected (40P01)`. */
export function conditionText(sqlstate: string): string {
  const words = CONDITIONS[sqlstate] ?? conditionName(sqlstate).replaceAll('_', ' ');
  return words === sqlstate ? `SQLSTATE ${sqlstate}` : `${words} (${sqlstate})`;
}
