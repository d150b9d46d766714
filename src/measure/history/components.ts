/**
 * The strongly connected components with more than one node (Tarjan 1972, without recursion).
 * `next[n]` lists the targets of node n's edges.
 */
export function components(next: readonly (readonly number[])[]): number[][] {
  const groups: number[][] = [];
  const order = new Int32Array(next.length).fill(-1);
  const lowest = new Int32Array(next.length);
  const isOpen = new Uint8Array(next.length);
  const open: number[] = [];
  const path: { readonly node: number; edge: number }[] = [];
  let count = 0;
  const enter = (node: number) => {
    order[node] = lowest[node] = count++;
    isOpen[node] = 1;
    open.push(node);
    path.push({ node, edge: 0 });
  };
  const leave = (node: number) => {
    path.pop();
    const before = path.at(-1)?.node;
    if (before !== undefined) lowest[before] = Math.min(lowest[before]!, lowest[node]!);
    if (lowest[node] !== order[node]) return;
    const group = open.splice(open.lastIndexOf(node));
    for (const each of group) isOpen[each] = 0;
    if (group.length > 1) groups.push(group);
  };
  for (let root = 0; root < next.length; root++) {
    if (order[root]! < 0) enter(root);
    while (path.length > 0) {
      const at = path.at(-1)!;
      const to = next[at.node]![at.edge++];
      if (to === undefined) leave(at.node);
      else if (order[to]! < 0) enter(to);
      else if (isOpen[to]) lowest[at.node] = Math.min(lowest[at.node]!, order[to]!);
    }
  }
  return groups;
}
