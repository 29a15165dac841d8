/** Determines the kinds of step whose order of writes was tested. */
import type { FuzzResults } from '../Campaign.ts'
import { includesStage, STAGE_OPTIONS } from '../Stages.ts'
import { WRITE_KINDS, type WriteKind } from './WritingSteps.ts'

const KINDS = Object.keys(WRITE_KINDS) as readonly WriteKind[]

export const interruptedKinds = ({ crashes }: FuzzResults): readonly WriteKind[] =>
  KINDS.filter((kind) => crashes?.kinds[kind] === 'interrupted')

/** Returns the kinds that the stage and the adapter's options have, but that were not interrupted. */
export const uninterruptedKinds = ({
  crashes,
  stage,
  supported,
}: FuzzResults): readonly WriteKind[] =>
  KINDS.filter(
    (kind) =>
      crashes !== undefined &&
      crashes.kinds[kind] !== 'interrupted' &&
      includesStage(stage, WRITE_KINDS[kind]) &&
      STAGE_OPTIONS[WRITE_KINDS[kind]]?.some((option) => supported?.options.includes(option)) !==
        false,
  )

/** Returns advice if a change survived a restart although the adapter counted no write for it. */
export const describeUnreportedWrites = ({ crashes }: FuzzResults): string | undefined => {
  const kind = KINDS.find((each) => crashes?.kinds[each] === 'unreported')
  return (
    kind &&
    `the server stored a change (${kind}) but reported no write, so the order of writes is untested; call mayWrite before each write, or count each write toward "crash"`
  )
}

/** Returns the reason that the order of some writes is untested, or undefined if there is none. */
export const findUntestedWrites = (results: FuzzResults): string | undefined => {
  const kinds = uninterruptedKinds(results).filter(
    (kind) => results.crashes?.kinds[kind] !== 'absent',
  )
  if (kinds.length === 0) return undefined
  if (results.ready?.can?.includes('crash') !== true)
    return 'the order of writes is untested; support the "crash" field of an event, and list "crash" in "can"'
  return (
    describeUnreportedWrites(results) ??
    `no run could crash a server in these kinds of step: ${kinds.join(', ')}; report the whole log and the snapshot in "state", and retain at most ten of the entries that a snapshot covers`
  )
}
