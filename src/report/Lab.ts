/** Formats the limits of a verdict on a solution of MIT's lab. */
import { type LabSurvey, lastStageOf } from '../fuzz/Lab.ts'
import type { FuzzStage } from '../fuzz/Stages.ts'

/** The mistakes that go unnoticed without each variable. */
const HIDDEN: Readonly<Record<string, string>> = {
  votedFor: 'a lost vote shows only once the server votes again',
  log: 'a wrong entry shows only in an RPC or on applyCh',
  commitIndex: 'an early commit shows only on applyCh',
  matchIndex: 'a wrong value shows only once it causes a wrong commit',
}

const MISSING_AFTER: Partial<Record<FuzzStage, string>> = {
  elections: 'Start accepts no command, so only elections were tested.',
  replication: 'Nothing is saved to the persister, so crashes and snapshots were not tested.',
  crashes: 'Snapshot saves nothing, so snapshots were not tested.',
}

const showMissingPart = (survey: LabSurvey, stage: FuzzStage | undefined): string | undefined => {
  if (survey.unreached !== undefined)
    return `In the first run, the servers did not ${survey.unreached}, so later parts of the lab may be untested.`
  return stage !== undefined && stage === lastStageOf(survey) ? MISSING_AFTER[stage] : undefined
}

/** @param stage the stage that was tested, if any */
export const showLabLimits = (
  survey: LabSurvey,
  stage: FuzzStage | undefined,
): readonly string[] => {
  if (survey.failure !== undefined) return []
  const unidentified = survey.unidentified.map(
    (name) =>
      `No field was recognized as ${name}, so ${HIDDEN[name] ?? 'it was not checked'}. That need not be a mistake.`,
  )
  return [showMissingPart(survey, stage) ?? [], unidentified].flat()
}

/** Adapts a line from the report of `check`, which assumes that its reader has written the trace. */
export const withoutLoggingAdvice = (line: string): readonly string[] =>
  /is not always logged|the sender's line is missing/.test(line)
    ? []
    : [line.replace(' or its logging.', '.').replace('The logged state', 'The state')]
