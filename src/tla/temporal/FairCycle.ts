/** Cycles that meet conditions of fairness (Emerson and Lei 1987). */
import { createSplitter, CUT, edgesFrom } from './Graph.ts'
import type { Graph } from './Graph.ts'

export type EdgeTest = (edge: number) => boolean

/** A cycle with an edge that `asks` must have one that `answers`. */
export interface Condition {
  readonly asks: EdgeTest
  readonly answers: EdgeTest
}

const isUnmet = ({ asks, answers }: Condition, edges: readonly number[]): boolean =>
  !edges.some(answers) && edges.some(asks)

/**
 * The lowest node on a fair cycle, if there is any. Where a component has no answer, the edges that
 * ask are cut, and what remains is split anew; so the node's component is fair afterwards.
 */
export const firstFairNode = (
  graph: Graph,
  conditions: readonly Condition[],
): number | undefined => {
  const split = createSplitter(graph)
  const parts: (Int32Array | number[])[] = [new Int32Array(graph.nodes).map((_, node) => node)]
  let best = Infinity
  const examine = (component: number[]): void => {
    const lowest = component.reduce((a, b) => Math.min(a, b))
    const edges = lowest < best ? edgesFrom(graph, component) : []
    if (edges.length === 0) return
    const unfair = conditions.find((condition) => isUnmet(condition, edges))
    if (unfair === undefined) best = lowest
    else {
      const asking = edges.filter(unfair.asks)
      for (const edge of asking) graph.target[edge] = CUT
      if (asking.length < edges.length) parts.push(component)
    }
  }
  for (let part = parts.pop(); part !== undefined; part = parts.pop()) split(part, examine)
  return best === Infinity ? undefined : best
}

/** The edges of a shortest path that ends with a wanted one; there must be such a path. */
const pathTo = (graph: Graph, start: number, isWanted: EdgeTest): readonly number[] => {
  type Way = { readonly edge: number; readonly before: Way } | undefined
  const ways = new Map<number, Way>([[start, undefined]])
  for (const [node, before] of ways)
    for (const edge of edgesFrom(graph, [node])) {
      const next = graph.target[edge] as number
      if (!ways.has(next)) ways.set(next, { edge, before })
      if (!isWanted(edge)) continue
      const path = [edge]
      for (let way = before; way !== undefined; way = way.before) path.push(way.edge)
      return path.reverse()
    }
  throw new Error('a fair component lacks an edge that it was found to have')
}

/**
 * The edges of a fair cycle through the node that `firstFairNode` gave. It goes to the nearest
 * answer that is still owed: short, but to find the shortest is NP-hard (Clarke and others 1995).
 */
export const fairCycle = (
  graph: Graph,
  conditions: readonly Condition[],
  start: number,
): readonly number[] => {
  const closes: EdgeTest = (edge) => graph.target[edge] === start
  let cycle = pathTo(graph, start, closes)
  for (;;) {
    const owed = conditions.filter((condition) => isUnmet(condition, cycle))
    const end = graph.target[cycle.at(-1) as number] as number
    if (owed.length === 0 && end === start) return cycle
    const pays: EdgeTest = (edge) => owed.some(({ answers }) => answers(edge))
    cycle = cycle.concat(pathTo(graph, end, owed.length === 0 ? closes : pays))
  }
}
