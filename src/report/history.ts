import type { HistoryStep, Operation, OperationHistory } from '../measure/history/history.ts';

/** `edn`: one operation per line, as Jepsen writes it. `json`: an array for elle-cli. */
export type HistoryFormat = 'edn' | 'json';

interface Event {
  readonly at: number;
  readonly type: 'invoke' | Operation['outcome'];
  readonly operation: Operation;
}

/**
 * Renders a history for Jepsen's checkers (jepsen.history; elle.list-append): the invocation and
 * completion of each operation in time order, with its micro-operations. Operations still running
 * at the end have no completion. Times are in nanoseconds.
 */
export function renderHistory(history: OperationHistory, format: HistoryFormat): string {
  const events = history.operations.flatMap((operation): Event[] => {
    const { invokedAt, endedAt, outcome } = operation;
    const invocation: Event = { at: invokedAt, type: 'invoke', operation };
    return endedAt >= 0 ? [invocation, { at: endedAt, type: outcome, operation }] : [invocation];
  });
  events.sort((a, b) => a.at - b.at);
  const write = format === 'edn' ? ednLine : jsonLine;
  const lines = events.map((event, index) => write(event, index, (row) => history.nameOf(row)));
  return format === 'edn' ? `${lines.join('\n')}\n` : `[${lines.join(',\n')}]\n`;
}

type NameOf = (row: number) => string;

function ednLine({ at, type, operation }: Event, index: number, nameOf: NameOf): string {
  const steps = operation.steps.map((step) => {
    const values = valuesIn(step, type);
    const value = Array.isArray(values) ? `[${values.join(' ')}]` : (values ?? 'nil');
    return `[${step.kind === 'append' ? ':append' : ':r'} "${nameOf(step.row)}" ${value}]`;
  });
  const head = `:index ${index}, :time ${at}, :type :${type}, :process ${operation.process}`;
  return `{${head}, :f :txn, :value [${steps.join(' ')}]}`;
}

function jsonLine({ at, type, operation }: Event, index: number, nameOf: NameOf): string {
  const value = operation.steps.map((step) => [
    step.kind === 'append' ? 'append' : 'r',
    nameOf(step.row),
    valuesIn(step, type),
  ]);
  return JSON.stringify({ index, time: at, type, process: operation.process, f: 'txn', value });
}

/** Returns a step's value. Reads have one only in a successful completion. */
function valuesIn(step: HistoryStep, type: Event['type']): number | readonly number[] | null {
  if (step.kind === 'append') return step.value;
  return type === 'ok' ? step.values : null;
}
