/** The failures that can end a run, and how to tell whether two of them show the same bug. */
import { match, P } from 'ts-pattern'
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { AdapterTimer } from '../trace/Adapter.ts'
import { crashSignature } from './CrashReport.ts'
import type { WrongExecution } from './ExecutedCommands.ts'
import type { Recovery } from './Recovery.ts'
import type { ResetMistake } from './TimerResets.ts'

/** A bug that one response reveals. */
export type ResponseFailure =
  /** `names` has the violated safety rules and then the deviations, as the run's results describe them. */
  | { readonly kind: 'checked'; readonly names: readonly string[] }
  /** The server's state machine executed a command that it had to skip, or skipped one that it had to execute. */
  | ({ readonly kind: 'execution'; readonly server: ServerId } & WrongExecution)
  /** The server rejected an input that the specification enables. */
  | {
      readonly kind: 'rejected'
      readonly server: ServerId
      readonly action: ActionName
      readonly why: string
    }
  /** The server did not take an enabled action that its adapter declares as automatic. */
  | { readonly kind: 'omitted'; readonly server: ServerId; readonly action: ActionName }
  /** The server needs a timer that is not pending. */
  | { readonly kind: 'timer'; readonly server: ServerId; readonly timer: AdapterTimer }
  /** The server left out a reset of its election timer, or made a harmful one. */
  | { readonly kind: 'reset'; readonly server: ServerId; readonly mistake: ResetMistake }

/** The bug that ended a run. */
export type RunFailure =
  | ResponseFailure
  | Extract<Recovery, { readonly kind: 'stuck' }>
  | {
      readonly kind: 'crash' | 'hang'
      /** The name of a bug that the adapter has reported. */
      readonly name?: string
      readonly message: string
      readonly stderr: string
      /** The action that the process was asked to take. Absent if it failed in `init`. */
      readonly during?: ActionName | undefined
    }

/** Returns a short name for a failure, such as the violated rule, `rejected-Timeout` or `crash`. */
export const failureName = (failure: RunFailure): string => {
  if (failure.kind === 'checked') return failure.names[0] ?? failure.kind
  if (failure.kind === 'reset') return failure.mistake
  if ('name' in failure) return failure.name
  return 'action' in failure ? `${failure.kind}-${failure.action}` : failure.kind
}

/** Returns a text that is equal for two failures if they appear to show the same bug. */
export const failureKey = (failure: RunFailure): string =>
  match(failure)
    .with({ name: P.string }, failureName)
    .with(
      { kind: 'crash' },
      ({ message, stderr, during = 'init' }) =>
        `crash: ${crashSignature(stderr, `${message} in ${during}`)}`,
    )
    .with({ kind: 'hang' }, ({ during = 'init' }) => `hang in ${during}`)
    .with({ kind: 'timer' }, ({ timer }) => `${timer}-timer`)
    .with({ kind: 'stuck' }, ({ symptom }) => `stuck: ${symptom}`)
    .with({ kind: P.union('checked', 'execution', 'rejected', 'omitted', 'reset') }, failureName)
    .exhaustive()

/** Returns the keys of everything that a failure shows. One step can violate a rule and also deviate. */
export const allKeys = (failure: RunFailure | undefined): readonly string[] => {
  if (failure === undefined) return []
  return failure.kind === 'checked' ? failure.names : [failureKey(failure)]
}
