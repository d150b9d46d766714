/** ATTACH PARTITION, DETACH PARTITION and partition bounds. */
import type { AlterTableCmd, Node, PartitionBoundSpec } from '../../../parse/tree.ts';
import { isString } from '../../lexer.ts';
import { outline } from './expressions.ts';
import { type DdlTokens, strings } from './parts.ts';

/** After ALTER TABLE and its name. Returns null for any other action. */
export function partitionAction(tokens: DdlTokens): AlterTableCmd | null {
  if (tokens.skipWords('attach', 'partition')) {
    const PartitionCmd = { name: tokens.relation(), bound: partitionBound(tokens) };
    return { subtype: 'AT_AttachPartition', def: { PartitionCmd } };
  }
  if (!tokens.skipWords('detach', 'partition')) return null;
  const PartitionCmd = { name: tokens.relation(), concurrent: tokens.skipWords('concurrently') };
  return { subtype: 'AT_DetachPartition', def: { PartitionCmd } };
}

/** `FOR VALUES ...` or `DEFAULT`. */
export function partitionBound(tokens: DdlTokens): PartitionBoundSpec {
  if (tokens.skipWords('default')) return { is_default: true };
  if (!tokens.skipWords('for', 'values')) tokens.refuse('expected FOR VALUES or DEFAULT');
  const datums = () => tokens.parenthesized(() => tokens.list(() => datum(tokens)));
  if (tokens.skipWords('in')) return { strategy: 'l', listdatums: datums() };
  if (tokens.skipWords('with')) return tokens.parenthesized(() => hashBound(tokens));
  if (!tokens.skipWords('from')) tokens.refuse('expected FROM, IN or WITH');
  const lowerdatums = datums();
  tokens.expectWord('to');
  return { strategy: 'r', lowerdatums, upperdatums: datums() };
}

function hashBound(tokens: DdlTokens): PartitionBoundSpec {
  const bound: PartitionBoundSpec = { strategy: 'h' };
  const names = ['modulus', 'remainder'] as const;
  for (const [at, name] of (tokens.isWord('remainder') ? names.toReversed() : names).entries()) {
    if (at > 0) tokens.expectSymbol(',');
    tokens.expectWord(name);
    bound[name] = tokens.integer();
  }
  return bound;
}

function datum(tokens: DdlTokens): Node {
  const part = tokens.takeUntil();
  return tokens.attempt(part, plainDatum) ?? outline(tokens, part);
}

function plainDatum(tokens: DdlTokens): Node {
  if (tokens.skipWords('null')) return { A_Const: { isnull: true } };
  if (tokens.isWord('minvalue', 'maxvalue')) {
    return { ColumnRef: { fields: strings([tokens.take().value]) } };
  }
  if (tokens.isWord('true', 'false')) {
    return { A_Const: { boolval: { boolval: tokens.take().value === 'true' } } };
  }
  if (isString(tokens.next)) return { A_Const: { sval: { sval: tokens.take().value } } };
  const sign = tokens.skipSymbol('-') ? '-' : '';
  if (!['integer', 'double'].includes(tokens.next.kind)) tokens.refuse('expected a constant');
  return { A_Const: { fval: { fval: sign + tokens.take().text } } };
}
