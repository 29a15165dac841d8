/**
 * What a line that differs does not show is taken to be as the paper would have it. It may as well have stayed
 * as it was: a server that refuses a vote has not given it. That state is followed as a spare, and steps in
 * where a later line fits it alone, which so is no second difference. It is not among the states that fit,
 * since properties are evaluated only where one is left.
 */
import { sameState } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { wholeAfter, type CheckerState } from '../known/Memory.ts'
import type { SearchNode } from '../search/Path.ts'
import { search, type Found } from '../search/Search.ts'

/** The ways to explain a line from the spare of its server, if there are any. */
export const bySpare = (
  { scene, spares, limits }: CheckerState,
  line: TraceLine,
): Found | undefined => {
  const spare = spares.get(line.server)
  const found = spare && search(scene, [spare], line, limits.perLine)
  return found?.points.length === 0 ? undefined : found
}

/** Keeps a state as the spare of the line's server, unless the line has led to it anyway. */
export const keepSpare = (
  { spares }: CheckerState,
  { server }: TraceLine,
  spare: State | undefined,
  reached: readonly SearchNode[],
): void => {
  if (spare === undefined || reached.some(({ state }) => sameState(state, spare)))
    spares.delete(server)
  else spares.set(server, spare)
}

/** Takes the spare through a line that is explained in these ways. */
export const followSpare = (
  memory: CheckerState,
  line: TraceLine,
  reached: readonly SearchNode[],
): void => {
  const spare = memory.spares.get(line.server)
  const [first] = reached
  if (spare === undefined || first === undefined) return
  if (first.start === spare) {
    const view = memory.scene.viewOf(spare, first.server)
    memory.recorded.set(first.server, { view, log: wholeAfter(memory, first.server, view) })
  }
  keepSpare(memory, line, bySpare(memory, line)?.points[0]?.state, reached)
}
