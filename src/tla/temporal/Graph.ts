/** Directed graphs in typed arrays, and their strongly connected components. */

/** A list of integers that grows outside the heap; `at` is longer than `length`. */
export interface Integers {
  at: Int32Array
  length: number
}

export const integers = (): Integers => ({ at: new Int32Array(16), length: 0 })

export const push = (list: Integers, item: number): void => {
  if (list.length === list.at.length) {
    const grown = new Int32Array(2 * list.length)
    grown.set(list.at)
    list.at = grown
  }
  list.at[list.length++] = item
}

/** Nodes and edges are numbered from 0; those from node n are `first[n]` up to `first[n + 1]`. */
export interface Graph {
  readonly nodes: number
  readonly first: Int32Array
  /** By edge; `CUT` once it is removed. */
  readonly target: Int32Array
}

export const CUT = -1

/** The edges that leave the nodes and are not cut. */
export const edgesFrom = ({ first, target }: Graph, nodes: Iterable<number>): number[] => {
  const edges: number[] = []
  for (const node of nodes)
    for (let edge = first[node] as number; edge < (first[node + 1] as number); edge++)
      if (target[edge] !== CUT) edges.push(edge)
  return edges
}

const DONE = 2 ** 31 - 1

/**
 * A function that splits a set of nodes, which no edge leaves, into its strongly connected
 * components, and cuts the edges between them (Tarjan 1972, without recursion).
 */
export const createSplitter = ({ nodes, first, target }: Graph) => {
  /** The place on the stack, from 1, of the earliest node that a node is known to reach. */
  const low = new Int32Array(nodes)
  const cursor = new Int32Array(nodes)
  return (part: Int32Array | readonly number[], found: (component: number[]) => void): void => {
    const stack: number[] = []
    const path: number[] = []
    const enter = (node: number): void => {
      low[node] = stack.push(node)
      cursor[node] = first[node] as number
      path.push(node)
    }
    const leave = (node: number): void => {
      path.pop()
      const place = (low[node] as number) - 1
      if (stack[place] !== node) return
      const component = stack.splice(place)
      for (const member of component) low[member] = DONE
      found(component)
    }
    const follow = (node: number, edge: number): void => {
      const next = target[edge] as number
      const reached = next === CUT ? DONE : (low[next] as number)
      if (reached === 0) {
        enter(next)
        return
      }
      if (reached === DONE) target[edge] = CUT
      low[node] = Math.min(low[node] as number, reached)
      cursor[node] = edge + 1
    }
    for (const node of part) low[node] = 0
    for (const root of part) {
      if (low[root] === 0) enter(root)
      for (let node = path.at(-1); node !== undefined; node = path.at(-1)) {
        if (cursor[node] === first[node + 1]) leave(node)
        else follow(node, cursor[node] as number)
      }
    }
  }
}
