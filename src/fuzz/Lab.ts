/** The facts about a solution of MIT's lab that a first run reveals, before `fuzz` injects any fault but partitions. */
import type { RunFailure } from './Failure.ts'
import { type FuzzStage, STAGES, stagesThrough } from './Stages.ts'

export interface LabSurvey {
  /** The stages that the solution has begun. */
  readonly parts: readonly FuzzStage[]
  /** The variables and message fields that no field of the solution behaves like. */
  readonly unidentified: readonly string[]
  /** The goal that the cluster did not reach, such as "elect a leader". Later parts are then unknown. */
  readonly unreached?: string
  /** The reason why the solution's design cannot be tested. */
  readonly unsupported?: string
  /** The bug that ended the run. */
  readonly failure?: RunFailure
}

/** Returns the stage before the first one that the solution lacks, or undefined if it has all parts of the lab. */
export const lastStageOf = ({ parts }: LabSurvey): FuzzStage | undefined =>
  parts.includes('compaction')
    ? undefined
    : STAGES[STAGES.findIndex((it) => !parts.includes(it)) - 1]

const MISSING_PARTS: Partial<Record<FuzzStage, string>> = {
  replication: 'Start accepts no command (part B)',
  crashes: 'nothing is saved to the persister (part C)',
  compaction: 'Snapshot saves no snapshot (part D)',
}

/** Returns a clause for each part up to a stage that the solution is known to lack. */
export const findMissingLabParts = (survey: LabSurvey, stage: FuzzStage): readonly string[] =>
  survey.unreached === undefined && survey.failure === undefined
    ? stagesThrough(stage).flatMap((it) =>
        survey.parts.includes(it) ? [] : (MISSING_PARTS[it] ?? []),
      )
    : []

/** Returns the reason why a lab cannot pass, given the reason that any other implementation would get. */
export const findLabUncertainty = (
  { unreached, unidentified }: LabSurvey,
  why: string | undefined,
): string | undefined => {
  if (unreached !== undefined) return `the servers did not ${unreached} in the first run`
  // A student cannot follow the advice to report more state.
  return why?.includes('"state') === true && unidentified.length > 0
    ? `too little could be checked without ${unidentified.join(', ')}`
    : why
}
