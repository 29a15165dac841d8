/**
 * Recognizes the vectors that need snapshot chunks or learners. In the specification, these are part
 * of compaction and membership changes, but many implementations have neither.
 */
import type { Label } from '../../src/raft/Actions.ts'
import type { Configuration } from '../../src/raft/Configuration.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { VectorCase } from './Step.ts'

export const CAPABILITIES = ['SnapshotChunks', 'Learners'] as const

export type VectorCapability = (typeof CAPABILITIES)[number]

/** The fields that an implementation without either capability ignores. */
export const CAPABILITY_FIELDS = [
  'incoming',
  'snapshotOffset',
  'offset',
  'data',
  'learners',
  'roundEnd',
]

/** A vector's snapshot has one chunk for the sessions and one for the state. */
const CHUNKS_PER_SNAPSHOT = 2

const configurationsIn = (m: Message): readonly Configuration[] => {
  if (m.type === 'InstallSnapshotRequest') return [m.configuration]
  if (m.type !== 'AppendEntriesRequest') return []
  return m.entries.flatMap((entry) => ('configuration' in entry ? [entry.configuration] : []))
}

const isUsedBy: Readonly<Record<VectorCapability, (input: Label) => boolean>> = {
  SnapshotChunks: (input) => {
    if (input.action === 'InstallSnapshot') return input.n !== CHUNKS_PER_SNAPSHOT
    if (!('m' in input)) return false
    const { m } = input
    if (m.type === 'InstallSnapshotRequest') return m.offset > 0 || !m.done
    return m.type === 'InstallSnapshotResponse' && m.offset > 0
  },
  Learners: (input) =>
    'm' in input
      ? configurationsIn(input.m).some(({ learners }) => learners.length > 0)
      : /Learner|StartRound/.test(input.action),
}

export const needsNoCapability = (input: Label): boolean =>
  !CAPABILITIES.some((capability) => isUsedBy[capability](input))

/** Returns the capabilities that a test case needs, either for its input or to reach its state. */
export const capabilitiesOf = ({ run, input }: VectorCase): readonly VectorCapability[] =>
  CAPABILITIES.filter((capability) => [...run, input].some(isUsedBy[capability]))
