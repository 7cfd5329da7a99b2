/** A directed graph of what must come before what, which tells whether one node leads to another. */
export class Precedence {
  readonly #successors: Set<number>[] = [];
  /** For each node, a bit for every node that it leads to, as of the last `close`. */
  #reach: Uint32Array[] = [];

  addNode(): number {
    return this.#successors.push(new Set()) - 1;
  }

  /** Returns whether the edge tells something new. An edge from a node to itself, or without one of its ends, is left out. */
  add(from: number | undefined, to: number | undefined): boolean {
    if (from === undefined || to === undefined || from === to) return false;
    this.#successors[from]!.add(to);
    return !this.leads(from, to);
  }

  leads(from: number | undefined, to: number | undefined): boolean {
    if (from === undefined || to === undefined) return false;
    return ((this.#reach[from]?.[to >>> 5] ?? 0) & (1 << (to & 31))) !== 0;
  }

  /** Works out what leads where. Returns the nodes of a cycle in their order, if there is one. */
  close(): number[] | undefined {
    const successors = this.#successors;
    const order = this.#inOrder();
    if (order.length < successors.length) return this.#cycleOutside(new Set(order));
    this.#reach = successors.map(() => new Uint32Array((successors.length + 31) >>> 5));
    for (const node of order.reverse()) {
      const reach = this.#reach[node]!;
      for (const next of successors[node]!) {
        if (this.leads(node, next)) continue;
        const further = this.#reach[next]!;
        for (let word = 0; word < reach.length; word += 1) reach[word]! |= further[word]!;
        reach[next >>> 5]! |= 1 << (next & 31);
      }
    }
    return undefined;
  }

  /** Sorts the nodes topologically. Those on a cycle or behind one are left out. */
  #inOrder(): number[] {
    const incoming = this.#successors.map(() => 0);
    for (const nodes of this.#successors) for (const node of nodes) incoming[node]! += 1;
    const order = [...incoming.keys()].filter((node) => incoming[node] === 0);
    for (const node of order)
      for (const next of this.#successors[node]!) if ((incoming[next]! -= 1) === 0) order.push(next);
    return order;
  }

  /** Each node that could not be sorted has a predecessor of its kind, so a walk backwards meets itself. */
  #cycleOutside(sorted: ReadonlySet<number>): number[] {
    const predecessors = new Map<number, number>();
    for (const [node, nodes] of this.#successors.entries()) {
      if (!sorted.has(node))
        for (const next of nodes) if (!predecessors.has(next)) predecessors.set(next, node);
    }
    const walk = [predecessors.keys().next().value!];
    while (!walk.includes(predecessors.get(walk[0]!)!)) walk.unshift(predecessors.get(walk[0]!)!);
    return walk.slice(0, walk.indexOf(predecessors.get(walk[0]!)!) + 1);
  }
}
