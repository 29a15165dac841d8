/** Finds fair cycles in a graph with the Emerson-Lei algorithm (Emerson and Lei, 1987). */
import { createSccFinder, REMOVED, edgesFrom } from './Graph.ts'
import type { DirectedGraph } from './Graph.ts'

export type EdgeTest = (edge: number) => boolean

/**
 * A Streett fairness condition. A cycle that has an edge for which `triggers` is true must also
 * have an edge for which `fulfills` is true.
 */
export interface StreettCondition {
  readonly triggers: EdgeTest
  readonly fulfills: EdgeTest
}

const isUnmet = ({ triggers, fulfills }: StreettCondition, edges: readonly number[]): boolean =>
  !edges.some(fulfills) && edges.some(triggers)

/**
 * Returns the lowest-numbered node on a fair cycle, or undefined if there is no fair cycle.
 *
 * If a strongly connected component cannot fulfill a condition, this function removes the edges
 * that trigger the condition and decomposes the component again. It modifies `graph`, leaving the
 * returned node in a component that satisfies every condition.
 */
export const firstFairNode = (
  graph: DirectedGraph,
  conditions: readonly StreettCondition[],
): number | undefined => {
  const split = createSccFinder(graph)
  const parts: (Int32Array | number[])[] = [new Int32Array(graph.nodes).map((_, node) => node)]
  let best = Infinity
  const examine = (component: number[]): void => {
    const lowest = component.reduce((a, b) => Math.min(a, b))
    const edges = lowest < best ? edgesFrom(graph, component) : []
    if (edges.length === 0) return
    const unfair = conditions.find((condition) => isUnmet(condition, edges))
    if (unfair === undefined) best = lowest
    else {
      const triggering = edges.filter(unfair.triggers)
      for (const edge of triggering) graph.target[edge] = REMOVED
      if (triggering.length < edges.length) parts.push(component)
    }
  }
  for (let part = parts.pop(); part !== undefined; part = parts.pop()) split(part, examine)
  return best === Infinity ? undefined : best
}

/**
 * Returns the edges of a shortest path from `start` that ends in an edge for which `isWanted` is
 * true. Such a path must exist.
 */
const pathTo = (graph: DirectedGraph, start: number, isWanted: EdgeTest): readonly number[] => {
  type PathLink = { readonly edge: number; readonly before: PathLink } | undefined
  const links = new Map<number, PathLink>([[start, undefined]])
  for (const [node, before] of links)
    for (const edge of edgesFrom(graph, [node])) {
      const next = graph.target[edge] as number
      if (!links.has(next)) links.set(next, { edge, before })
      if (!isWanted(edge)) continue
      const path = [edge]
      for (let link = before; link !== undefined; link = link.before) path.push(link.edge)
      return path.reverse()
    }
  throw new Error('internal error: a required edge is unreachable within a fair component')
}

/**
 * Returns the edges of a fair cycle through `start`, which must come from `firstFairNode`. Greedily
 * extends the path to the nearest edge that fulfills an unmet condition. The cycle may not be the
 * shortest, because finding the shortest fair cycle is NP-hard (Clarke et al., 1995).
 */
export const fairCycle = (
  graph: DirectedGraph,
  conditions: readonly StreettCondition[],
  start: number,
): readonly number[] => {
  const closes: EdgeTest = (edge) => graph.target[edge] === start
  let cycle = pathTo(graph, start, closes)
  for (;;) {
    const unmet = conditions.filter((condition) => isUnmet(condition, cycle))
    const end = graph.target[cycle.at(-1) as number] as number
    if (unmet.length === 0 && end === start) return cycle
    const fulfillsUnmet: EdgeTest = (edge) => unmet.some(({ fulfills }) => fulfills(edge))
    cycle = cycle.concat(pathTo(graph, end, unmet.length === 0 ? closes : fulfillsUnmet))
  }
}
