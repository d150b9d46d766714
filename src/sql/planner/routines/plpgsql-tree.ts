/**
 * The parts of libpg-query's PL/pgSQL trees that are read here (plpgsql.h). Fields that are zero,
 * false or empty are absent.
 */

export interface PlExpression {
  readonly PLpgSQL_expr: { readonly query: string };
}

export interface PlDatumFields {
  readonly refname?: string;
  readonly lineno?: number;
  readonly datatype?: { readonly PLpgSQL_type: { readonly typname: string } };
  readonly default_val?: PlExpression;
  readonly cursor_explicit_expr?: PlExpression;
  readonly cursor_explicit_argrow?: number;
  /** The variables of an INTO list. */
  readonly fields?: readonly { readonly varno?: number }[];
  readonly fieldname?: string;
  readonly recparentno?: number;
}

export type PlDatum = Partial<
  Record<'PLpgSQL_var' | 'PLpgSQL_rec' | 'PLpgSQL_row' | 'PLpgSQL_recfield', PlDatumFields>
>;

/** The fields of all kinds of statement. */
export interface PlStatementFields {
  readonly lineno?: number;
  readonly label?: string;
  readonly body?: readonly PlStatement[];
  readonly exceptions?: {
    readonly PLpgSQL_exception_block: { readonly exc_list: readonly PlHandler[] };
  };
  readonly varno?: number;
  readonly retvarno?: number;
  readonly curvar?: number;
  readonly expr?: PlExpression;
  readonly cond?: PlExpression;
  readonly sqlstmt?: PlExpression;
  readonly query?: PlExpression;
  readonly dynquery?: PlExpression;
  readonly argquery?: PlExpression;
  readonly target?: PlDatum;
  readonly var?: PlDatum;
  readonly then_body?: readonly PlStatement[];
  readonly elsif_list?: readonly { readonly PLpgSQL_if_elsif: PlStatementFields }[];
  readonly else_body?: readonly PlStatement[];
  readonly stmts?: readonly PlStatement[];
  readonly t_expr?: PlExpression;
  readonly t_varno?: number;
  readonly case_when_list?: readonly { readonly PLpgSQL_case_when: PlStatementFields }[];
  readonly else_stmts?: readonly PlStatement[];
  readonly lower?: PlExpression;
  readonly upper?: PlExpression;
  readonly step?: PlExpression;
  readonly reverse?: boolean;
  readonly is_exit?: boolean;
  readonly elog_level?: number;
  readonly diag_items?: readonly { readonly PLpgSQL_diag_item: { readonly target?: number } }[];
}

export interface PlHandler {
  readonly PLpgSQL_exception: {
    readonly conditions: readonly { readonly PLpgSQL_condition: { readonly condname: string } }[];
    readonly action?: readonly PlStatement[];
  };
}

/** One key, such as `PLpgSQL_stmt_if`. */
export type PlStatement = Readonly<Record<string, PlStatementFields>>;

export interface PlFunction {
  readonly datums?: readonly PlDatum[];
  readonly aliases?: readonly {
    readonly PLpgSQL_alias: { readonly name: string; readonly varno?: number };
  }[];
  readonly action: PlStatement;
}
