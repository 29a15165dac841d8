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

export const showLabLimits = (survey: LabSurvey): readonly string[] => {
  const stage = lastStageOf(survey)
  const missing =
    survey.unreached === undefined
      ? stage && MISSING_AFTER[stage]
      : `In the first run, the servers did not ${survey.unreached}, so later parts of the lab may be untested.`
  return survey.failure === undefined
    ? [
        ...(missing === undefined ? [] : [missing]),
        ...survey.unidentified.map(
          (name) => `No field behaves like ${name}, so ${HIDDEN[name] ?? 'it was not checked'}.`,
        ),
      ]
    : []
}
