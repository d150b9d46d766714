/** Reads the servers of Consul from an agent's configuration, in JSON or HCL. */

import { counted } from '../../../kernel/format.ts';
import { CONSUL_KEYS, CONSUL_PERFORMANCE_KEYS } from '../../../unmodelled/dcs.ts';
import type { Draft, DraftMap } from '../../draft.ts';
import type { FactReader, Place } from '../../reader.ts';
import { type Address, addressesIn } from '../addresses.ts';
import { jsonValuesOf, mapAt } from '../documents.ts';
import { classified, reportUnread, type UnreadKey } from '../unread-keys.ts';
import type { DcsClient } from './voters.ts';

const JOIN = /\b(?:retry|start)_join"?\s*[:=]\s*\[([^\]]*)\]/g;
const EXPECTED = /\bbootstrap_expect"?\s*[:=]\s*(\d+)/;

export interface ConsulAgent extends Place {
  /** The agents that it joins. */
  readonly addresses: readonly Address[];
  /** The value of `bootstrap_expect`; 0 if it is not given. */
  readonly expected: number;
  readonly unread: readonly UnreadKey[];
}

export const consulReader: FactReader<ConsulAgent> = {
  kind: "a Consul agent's configuration",
  recognizes: ({ name, text }) =>
    /\.(?:json|hcl)$/.test(name) && /\bdata_dir\b/.test(text) && text.search(JOIN) >= 0,
  read(file) {
    const { name: source, text } = file;
    // An entry such as `provider=aws tag_key=role` finds the servers at run time.
    const joined = [...text.matchAll(JOIN)].flatMap(([, list]) => list!.match(/"[^"=]+"/g) ?? []);
    const addresses = [...new Set(joined)].flatMap((each) => addressesIn(each.slice(1, -1)));
    const expected = Number(EXPECTED.exec(text)?.[1] ?? 0);
    const isJson = text.trimStart().startsWith('{');
    const { performance, ...rest } = isJson ? mapAt(jsonValuesOf(file)[0]) : attributesIn(text);
    const unread = [
      ...classified(Object.entries(rest), CONSUL_KEYS),
      ...classified(Object.entries(mapAt(performance)), CONSUL_PERFORMANCE_KEYS, 'performance.'),
    ];
    return [{ source, addresses, expected, unread }];
  },
};

const HCL_TOKEN =
  /(?:#|\/\/).*|([\w-]+)[ \t]*(?:=[ \t]*("[^"\n]*"|[\w.-]+)|=|(?=\{))|"[^"\n]*"|[{}]|\w+/g;

/** Returns the attributes and blocks of HCL. A list or an expression has an undefined value. */
function attributesIn(text: string): DraftMap {
  const open: DraftMap[] = [{}];
  let last = '';
  for (const [token, key, value] of text.matchAll(HCL_TOKEN)) {
    const block = open.at(-1)!;
    if (key !== undefined) [last, block[key]] = [key, value?.replaceAll('"', '')];
    else if (token === '}' && open.length > 1) open.pop();
    else if (token === '{') {
      open.push({});
      block[last] = open.at(-1);
    }
  }
  return open[0]!;
}

/** Returns the servers that each agent knows; none unless Patroni's own files use Consul. */
export function consulClients(
  agents: readonly ConsulAgent[],
  ofPatroni: readonly DcsClient[],
  draft: Draft,
): DcsClient[] {
  return agents.flatMap(({ source, addresses, expected, unread }): DcsClient | [] => {
    if (ofPatroni[0]?.kind !== 'consul') {
      draft.notes.warning(source, 'is left out: no file shows a Patroni that uses Consul', 'none');
      return [];
    }
    reportUnread(draft.notes, source, unread);
    if (expected > 0 && expected !== addresses.length) {
      const has = `expects ${counted(expected, 'server')} but lists ${addresses.length}`;
      draft.notes.warning(source, `${has}; check consul.members`, 'none');
    }
    // An agent may also join clients, which do not vote.
    const servers = expected > 0 ? addresses.slice(0, expected) : addresses;
    const isComplete = expected > 0 && expected === addresses.length;
    return { source, member: '', kind: 'consul', addresses: servers, isComplete, isRaft: false };
  });
}
