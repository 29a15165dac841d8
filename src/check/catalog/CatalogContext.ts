/** The knowledge that the conditions of the catalog can use. */
import type { ActionName } from '../../raft/Actions.ts'
import type { Options } from '../../raft/Server.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { Put, ServerView, ViewOf } from '../observed/ServerView.ts'
import type { Vocabulary } from '../observed/Vocabulary.ts'
import type { SentMessages } from '../sent/SentMessages.ts'
import type { TermRecords } from '../sent/TermRecords.ts'

/** The state after an action, and the messages that the action sends. */
export interface ActionOutcome {
  readonly state: State
  readonly sends: readonly FunctionValue[]
}

/** Evaluates an action of the specification. Returns undefined if the action is not enabled. */
export type RunAction = (
  action: ActionName,
  args: readonly Value[],
  state: State,
) => ActionOutcome | undefined

export interface CatalogContext {
  readonly options: Options
  readonly vocabulary: Vocabulary
  readonly viewOf: ViewOf
  readonly put: Put
  readonly run: RunAction
  /** Evaluates an operator of the specification. */
  readonly evaluate: CompiledSpec['evaluate']
  readonly sent: SentMessages
  readonly terms: TermRecords
}

/** One possible state of a server while the search matches one of its lines. */
export interface Situation {
  readonly context: CatalogContext
  readonly line: TraceLine
  readonly server: Value
  readonly state: State
  readonly view: ServerView
}
