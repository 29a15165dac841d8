/** Turns the specification's small steps into the larger ones that an implementation logs. */
import deepEqual from 'deep-eql'
import { internalActions } from '../../../../src/raft/step.ts'
import type { LogTail } from '../../../../src/trace/Observed.ts'
import {
  actionsOf,
  eachLine,
  type FullLine,
  inOrder,
  nextOf,
  previousOf,
  type RunRewrite,
} from './LoggedRun.ts'

const INTERNAL: readonly string[] = internalActions

const joinedTail = (first: FullLine, second: FullLine): LogTail | undefined => {
  const [a, b] = [first.state.logTail, second.state.logTail]
  const tail =
    a && b && b.from > a.from && b.from <= a.from + a.entries.length
      ? { from: a.from, entries: [...a.entries.slice(0, b.from - a.from), ...b.entries] }
      : (b ?? a)
  if (tail === undefined) return undefined
  const compacted = Math.max(0, (second.state.snapshot?.lastIncludedIndex ?? 0) - tail.from + 1)
  return { from: tail.from + compacted, entries: tail.entries.slice(compacted) }
}

const joinedDigests = (a: FullLine, b: FullLine): Pick<FullLine, 'digest' | 'earlierDigests'> => {
  const [from = 0, to = 0] = [a.state.lastApplied, b.state.lastApplied]
  if (b.digest === undefined && from === to)
    return { digest: a.digest, earlierDigests: a.earlierDigests }
  const { digest, earlierDigests: later = [] } = b
  const isAdjacent = digest !== undefined && from > 0 && from + later.length + 1 === to
  const earlier = isAdjacent && a.digest ? [...(a.earlierDigests ?? []), a.digest] : []
  const all = [...earlier, ...later]
  return { digest, earlierDigests: all.length > 0 ? all : undefined }
}

const joinedReads = ({ reads: a }: FullLine, { reads: b }: FullLine): FullLine['reads'] =>
  (a ?? b) && {
    begun: [...(a?.begun ?? []), ...(b?.begun ?? [])],
    served: [...(a?.served ?? []), ...(b?.served ?? [])],
  }

/** Returns one line with the action of `named`, and the effects of `a` followed by those of `b`. */
const joined = (a: FullLine, b: FullLine, named: FullLine): FullLine => ({
  ...named,
  ...joinedDigests(a, b),
  state: { ...b.state, logTail: joinedTail(a, b) },
  wholeLog: b.wholeLog,
  sent: [...(a.sent ?? []), ...(b.sent ?? [])],
  reads: joinedReads(a, b),
})

/** Joins each line that `isJoined` selects to the same server's previous or next line. */
export const joinLines =
  (side: 'previous' | 'next', isJoined: (line: FullLine, other: FullLine) => boolean): RunRewrite =>
  (run) => {
    const lines: (FullLine | undefined)[] = [...run.lines]
    for (const [k, line] of lines.entries()) {
      const at = side === 'next' ? nextOf(lines, k) : previousOf(lines, k)
      const other = lines[at]
      if (!line || !other || !isJoined(line, other) || actionsOf(other).includes('Restart'))
        continue
      // Moving a commit across the beginning of a read would make that read look stale.
      const crossesRead = lines
        .slice(Math.min(k, at), Math.max(k, at) + 1)
        .some(
          (each) => each?.reads?.begun?.length && (side === 'next' || each.server !== line.server),
        )
      if (crossesRead) continue
      lines[at] = side === 'next' ? joined(line, other, other) : joined(other, line, other)
      lines[k] = undefined
    }
    return { ...run, lines: lines.filter((line) => line !== undefined) }
  }

/** Names only the action that started each step. */
export const nameOneAction = eachLine((line) => {
  const { actions, interrupted, message } = line
  if (actions === undefined || interrupted) return line
  const input = actions.find((name) => ![...INTERNAL, 'LeaderContactLapsed'].includes(name))
  const action = message?.type ? (`Handle${message.type}` as const) : (input ?? actions[0])
  return { ...line, action, actions: undefined }
})

const joinInternalActions = inOrder(
  joinLines(
    'next',
    (line, next) => line.action === 'UpdateTerm' && deepEqual(line.message, next.message),
  ),
  joinLines('previous', ({ action = '' }) => INTERNAL.includes(action) && action !== 'UpdateTerm'),
)

/** Logs one line for each event that a server reacts to. */
export const oneLinePerEvent = inOrder(nameOneAction, (run) =>
  run.isGenerated ? joinInternalActions(run) : run,
)
