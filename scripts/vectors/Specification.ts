/** Runs the specification's actions on a single server, with or without a mutation. */
import { compileRaftSpec, fullRaft } from '../../src/check/RaftModel.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { singleServerModel } from '../../src/conform/singleServerModel.ts'
import type { ActionName } from '../../src/raft/Actions.ts'
import { diskOf } from '../../src/raft/Disk.ts'
import { commonPrefixLength, entryAt } from '../../src/raft/Log.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { explainDisabled } from '../../src/tla/Embedding.ts'
import { variablesOf } from '../../src/trace/Observe.ts'
import { type ConditionMutation, withMutations } from './Conditions.ts'
import type { ActionExecutor, StepAttempt, Setting } from './Step.ts'

const faulty = withMutations(await raftSpecification(fullRaft))
const names = faulty.specification.variables.map(({ name }) => name)
const [FAULT, OPTIONS] = [names.indexOf('fault'), names.indexOf('Options')]

export const { faultsOf } = faulty

const memoize = <K extends object, V>(make: (key: K) => V): ((key: K) => V) => {
  const known = new WeakMap<K, V>()
  return (key) => {
    const value = known.get(key) ?? make(key)
    known.set(key, value)
    return value
  }
}

/** Compiles the model for a cluster. Its options are a variable, so they are left out here. */
const compileFor = (constants: Constants) =>
  singleServerModel(compileRaftSpec(faulty.specification, { ...constants, options: [] }))

const models = new Map<string, ReturnType<typeof compileFor>>()

const modelFor = memoize(({ constants, options }: Setting) => {
  const key = JSON.stringify([constants.servers, constants.initialVoters])
  const model = models.get(key) ?? compileFor(constants)
  models.set(key, model)
  const { set, string } = model.machine.interner
  return { ...model, options: set(options.map(string)) }
})

/** Returns the TLA+ state and arguments of an attempted action, without any mutation. */
const instanceOf = (setting: Setting, { server, label }: StepAttempt) => {
  const model = modelFor(setting)
  const { state, args } = model.instanceOf(server, label)
  state[OPTIONS] = model.options
  state[FAULT] = 0
  return { machine: model.machine, state, args }
}

/** Returns the first false conjunct of an action, or undefined if the action is enabled. */
export const whyDisabled = (setting: Setting, attempt: StepAttempt) => {
  const { machine, state, args } = instanceOf(setting, attempt)
  return explainDisabled(machine, attempt.label.action, args, state)?.conjunct
}

/** Returns a function from a mutation's number (0 for none) to the action's next state, if any. */
const nextBy = (setting: Setting, attempt: StepAttempt) => {
  const { machine, state, args } = instanceOf(setting, attempt)
  const { run } = machine.action(attempt.label.action)
  return (fault: number) => {
    state[FAULT] = fault
    return run(args, state)[0]
  }
}

/**
 * Returns a predicate that is true if a mutation changes the result of one action. This is much
 * cheaper than running an entire step, so it serves as a filter.
 *
 * The predicate throws a TlaError if the mutation causes an evaluation error, such as reading past
 * the end of the log.
 */
export const mutationAffects = (
  setting: Setting,
  attempt: StepAttempt,
): ((fault: ConditionMutation) => boolean) => {
  const next = nextBy(setting, attempt)
  const correct = next(0)
  return ({ number }) => {
    const mutated = next(number)
    return correct && mutated
      ? correct.some((value, k) => k !== FAULT && value !== mutated[k])
      : correct !== mutated
  }
}

/** Returns an executor that runs the specification with mutation `fault` in the given actions. */
export const specificationWith =
  (fault: number, actions: readonly ActionName[]): ActionExecutor =>
  (setting, from, label) => {
    const { action } = label
    const next = nextBy(setting, { server: from.server, label })(
      actions.includes(action) ? fault : 0,
    )
    if (next === undefined) return undefined
    const { server, sent } = modelFor(setting).resultIn(next, from.server.id)
    const index = server.lastApplied
    const { log } = from.server
    const mayDelete =
      action === 'HandleAppendEntriesRequest' && !setting.constants.options.AsynchronousStorage
    return {
      server,
      disk: diskOf(setting.constants, server),
      deleted: mayDelete ? log.length - commonPrefixLength(log, server.log) : 0,
      sent,
      applied: action === 'ApplyEntry' ? [{ index, entry: entryAt(server.log, index) }] : [],
      served: ['ServeRead', 'ServeLeaseRead'].includes(action)
        ? [variablesOf(setting.constants, server).readRound]
        : [],
      electionTimerReset: false,
    }
  }

export const specification = specificationWith(0, [])
