/** Lists the options with which a trace can be read, although nothing shows them. They change only the advice. */
import type { OptionName } from '../../raft/Constants.ts'
import { findOptionConflict } from '../../raft/OptionConflicts.ts'
import { OPTIONS, type TraceHeader } from '../../trace/RaftTrace.ts'
import { checkInitialStates } from '../../trace/Read.ts'
import { DISABLED_BY_NO_VARIABLE, type SymptomPattern } from '../deviations/Symptoms.ts'
import { withIdleDefaults } from './Survey.ts'

export interface OptionReading {
  readonly option: OptionName
  /** The run's header with that option, and with the options that it requires. */
  readonly header: TraceHeader
  readonly symptoms: readonly SymptomPattern[]
}

const IGNORED: readonly SymptomPattern[] = ['message-ignored', 'higher-term-ignored']

/** The deviations that a correct server shows if it has an option that its lines do not reveal. */
const SYMPTOMS: Readonly<Partial<Record<OptionName, readonly SymptomPattern[]>>> = {
  AsynchronousStorage: [
    'response-missing',
    { subject: ['Restart', 'Server'], field: 'log', direction: 'shorter' },
    { field: 'durableIndex', direction: 'lower' },
  ],
  PreVote: ['campaigned-without-cause', 'pre-vote-without-cause'],
  CheckQuorum: IGNORED,
  // With leases, a server denies votes for a while after it restarts.
  LeaseRead: IGNORED,
  LeaderNoOp: [
    { field: ['log', 'entries'], direction: 'longer' },
    { field: 'prevLogIndex', direction: 'higher' },
    { field: 'commitIndex', condition: 'disabled' },
  ],
  // A quorum is too small for the initial voters, or a server campaigns although it is not one of them.
  SingleServerChanges: [
    { field: 'role', direction: 'Leader' },
    { field: 'commitIndex', direction: 'higher' },
    { subject: ['AdvanceCommitIndex', 'BecomeLeader'], ...DISABLED_BY_NO_VARIABLE },
    'committed-by-unusual-quorum',
    'campaigned-without-cause',
  ],
  ProgressReset: ['match-index-forgotten', 'next-index-too-low'],
  ConfigurationAppliedLate: [{ field: 'configuration', direction: 'different' }],
}

const isRuledOut = ({ membership }: TraceHeader, option: OptionName): boolean =>
  (option === 'ConfigurationAppliedLate' && membership === 'on-append') ||
  (option === 'SingleServerChanges' && membership === 'fixed')

/** Returns the readings in the order in which they are tried. */
export const optionReadings = (given: TraceHeader): readonly OptionReading[] => {
  const { options = [] } = given
  return OPTIONS.flatMap((option) => {
    const symptoms = SYMPTOMS[option]
    if (symptoms === undefined || options.includes(option) || isRuledOut(given, option)) return []
    const required = option === 'LeaseRead' ? (['CheckQuorum', 'ReadIndex'] as const) : []
    const header = {
      ...withIdleDefaults(given),
      options: [...new Set([...options, ...required, option])],
    }
    const error = findOptionConflict(header.options) ?? checkInitialStates(header)
    return error === undefined ? [{ option, header, symptoms }] : []
  })
}
