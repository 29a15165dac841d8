/** Directed graphs stored in typed arrays, and their strongly connected components. */

/**
 * A growable list of integers, stored off the JavaScript heap. Only the first `length` cells of
 * `at` are in use.
 */
export interface IntList {
  at: Int32Array
  length: number
}

export const createIntList = (): IntList => ({ at: new Int32Array(16), length: 0 })

export const push = (list: IntList, item: number): void => {
  if (list.length === list.at.length) {
    const grown = new Int32Array(2 * list.length)
    grown.set(list.at)
    list.at = grown
  }
  list.at[list.length++] = item
}

/**
 * A graph in compressed sparse row form, with nodes and edges numbered from 0. The edges from node
 * n have the numbers from `first[n]` up to, but not including, `first[n + 1]`.
 */
export interface DirectedGraph {
  readonly nodes: number
  readonly first: Int32Array
  /** The target node of each edge, or `REMOVED` if the edge has been removed. */
  readonly target: Int32Array
}

export const REMOVED = -1

/** Returns the outgoing edges of `nodes`, except for removed edges. */
export const edgesFrom = ({ first, target }: DirectedGraph, nodes: Iterable<number>): number[] => {
  const edges: number[] = []
  for (const node of nodes)
    for (let edge = first[node] as number; edge < (first[node + 1] as number); edge++)
      if (target[edge] !== REMOVED) edges.push(edge)
  return edges
}

const DONE = 2 ** 31 - 1

/**
 * Returns a function that decomposes a set of nodes into strongly connected components and removes
 * the edges between components. No edge may leave the set. The function calls `found` for each
 * component. It is an iterative version of Tarjan's algorithm (Tarjan, 1972).
 */
export const createSccFinder = ({ nodes, first, target }: DirectedGraph) => {
  /** Each node's lowlink: the lowest one-based stack position that the node is known to reach. */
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
      const position = (low[node] as number) - 1
      if (stack[position] !== node) return
      const component = stack.splice(position)
      for (const member of component) low[member] = DONE
      found(component)
    }
    const follow = (node: number, edge: number): void => {
      const next = target[edge] as number
      const reached = next === REMOVED ? DONE : (low[next] as number)
      if (reached === 0) {
        enter(next)
        return
      }
      if (reached === DONE) target[edge] = REMOVED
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
