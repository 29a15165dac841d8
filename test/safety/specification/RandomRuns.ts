/** Generates random runs that follow every rule of `spec/SafetyRules.tla`. */
import { newRng } from '../../../src/sim/Rng.ts'
import type { CompiledSpec, State } from '../../../src/tla/Tla.ts'
import { loadRuleModel } from '../../spec/loadModel.ts'
import { readRun, type RuleRun } from './RuleState.ts'

const MAX_TERM = 6

const ACTIONS = [
  'Vote',
  'BecomeLeader',
  'CreateEntries',
  'ReplaceLog',
  'Acknowledge',
  'Commit',
  'SetCommitIndex',
]

const ELECTION = ['Vote', 'Grant', 'Grant', 'Grant', 'BecomeLeader']
const REPLICA = ['Replicate', 'AcknowledgeAll']
const ROUND = [
  'CreateEntries',
  'AcknowledgeAll',
  ...REPLICA,
  ...REPLICA,
  ...REPLICA,
  'Commit',
  'SetCommitIndex',
]

/** The actions of a term without faults. */
const SCHEDULE = [...ELECTION, ...ROUND, ...ROUND]

/** Compiles MCRandomRuns. `constants` gives the servers and the kind of membership changes. */
export const loadRandomRunModel = (constants: string): Promise<CompiledSpec> =>
  loadRuleModel(
    'MCRandomRuns',
    `SPECIFICATION Spec
     CONSTANTS Nil = Nil MaxLog = 8 Values <- TwoValues InitialConfiguration <- AllServers
       Term = {${Array.from({ length: MAX_TERM }, (_, k) => k + 1).join(', ')}}
       LogEnds <- ActualLogEnds LogsToCreate <- OneMoreEntry LogsToStore <- PrefixesOfLeaderLogs
       ${constants}`,
  )

/**
 * Returns the run for a seed. Uniformly random steps rarely commit anything, so each term follows
 * SCHEDULE, with some actions left out and with random actions for this or an earlier term between.
 */
export const randomRuleRun = (model: CompiledSpec, seed: number): RuleRun => {
  const rng = newRng(seed)
  const step = model.action('Step')
  const states: State[] = model.initialStates()
  const attempt = (action: string, term: number): void => {
    const next = rng.oneOf(step.run([model.interner.string(action), term], states.at(-1) ?? []))
    if (next !== undefined) states.push(next)
  }
  for (let term = 1; term <= MAX_TERM; term++) {
    const omissionRate = rng.oneOf([0, 0.1, 0.3]) ?? 0
    // A term that ends early leaves entries for a later leader to replace.
    const length = rng.happens(0.4) ? ELECTION.length + 1 + rng.below(3) : SCHEDULE.length
    for (const action of SCHEDULE.slice(0, length)) {
      if (!rng.happens(omissionRate)) attempt(action, term)
      if (rng.happens(0.5))
        attempt(rng.oneOf(ACTIONS) ?? '', rng.happens(0.6) ? term : 1 + rng.below(term))
    }
  }
  return readRun(model, states)
}
