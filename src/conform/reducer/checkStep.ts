/** Compares `step` with its reference, for one event in one state. */
import type { Label } from '../../raft/Actions.ts'
import type { Constants } from '../../raft/Constants.ts'
import { defaultPolicy, type Policy } from '../../raft/Policy.ts'
import type { Server } from '../../raft/Server.ts'
import { type Outcome, step } from '../../raft/step.ts'
import { differingData, type DifferingField } from '../DifferingField.ts'
import { type CoreFault, firstFault } from '../Fault.ts'
import { sameStructure } from '../sameStructure.ts'
import { withLogContents } from '../ServerStates.ts'
import type { StepInput } from './Events.ts'
import { referenceStep } from './referenceStep.ts'

/** Policies with which each limit takes effect in short runs. */
const OTHER_POLICIES: readonly Policy[] = [
  { maxEntries: 1, maxChunks: 2, maxApplied: 1 },
  {
    maxEntries: 2,
    maxChunks: 9,
    maxApplied: 2,
    // Sends nothing to one server, and several requests to the others, two of which are faulty.
    pace: (_s, request) =>
      request.j === 's2' ? [] : [-1, 0.5, 1, request.n - 1].map((n) => ({ ...request, n })),
  },
]

const dependsOnPolicy = ({ action }: Label): boolean =>
  action === 'AppendEntries' || action === 'InstallSnapshot' || action === 'ApplyEntry'

/** Formats an action as in TLA+, but without the contents of a message. */
const showLabel = ({ action, ...args }: Label): string =>
  `${action}(${'m' in args ? 'm' : Object.values(args).join(', ')})`

/** Returns the actions from the first one that differs, or undefined if all are the same. */
const differingActions = (expected: Outcome, actual: Outcome): DifferingField | undefined => {
  if (sameStructure(expected.labels, actual.labels)) return undefined
  const differs = expected.labels.findIndex((label, k) => !sameStructure(label, actual.labels[k]))
  const first = differs < 0 ? expected.labels.length : differs
  const rest = ({ labels }: Outcome) => labels.slice(first).map(showLabel).join(', ') || '(none)'
  return {
    path: `the step's actions, from number ${first + 1} on`,
    spec: rest(expected),
    core: rest(actual),
  }
}

const differingState = ({ server: expected }: Outcome, { server: actual }: Outcome) =>
  expected === actual
    ? undefined
    : differingData('server', withLogContents(expected), withLogContents(actual))

const SEND_ACTIONS: ReadonlySet<Label['action']> = new Set([
  'AppendEntries',
  'InstallSnapshot',
  'RequestPreVote',
  'RequestVote',
  'TimeoutNow',
])

/** Returns true if the actions differ, but only in the requests that the policy chooses. */
const differOnlyInSends = (expected: Outcome, actual: Outcome): boolean => {
  const others = ({ labels }: Outcome) => labels.filter(({ action }) => !SEND_ACTIONS.has(action))
  return (
    !sameStructure(expected.labels, actual.labels) &&
    sameStructure(others(expected), others(actual))
  )
}

/** Describes a call of `step` whose outcome differs from the reference, and names the likely cause. */
const describeFault = (
  call: string,
  { event, isInvalid = false }: StepInput,
  isOnlySends: boolean,
): CoreFault => {
  const shown = JSON.stringify(event)
  if (isOnlySends && !isInvalid)
    return {
      what: `${call} differs in the requests that it sends after the event ${shown}`,
      suspect: { module: 'Policy', name: 'sendActions' },
      hint: 'The expected requests come from src/conform/reducer/referenceStep.ts. If you changed Policy.ts on purpose, make the same change there. Otherwise, also check how step.ts calls sendActions.',
    }
  const verb = isInvalid ? 'does not ignore the invalid' : 'mishandles the'
  return { what: `${call} ${verb} event ${shown}`, suspect: { module: 'step', name: 'step' } }
}

/** Calls `step`. Returns its outcome, and a fault if that differs from the reference. */
export const checkedStep = (
  constants: Constants,
  before: Server,
  input: StepInput,
  policy?: Policy,
): Outcome & { readonly fault: CoreFault | undefined } => {
  // The reference runs first, because it throws where `step` would repeat a faulty rule forever.
  const expected = referenceStep(constants, before, input, policy ?? defaultPolicy)
  const actual = step(constants, before, input.event, policy)
  const field =
    differingActions(expected, actual) ??
    differingData('effects', expected.effects, actual.effects) ??
    differingState(expected, actual)
  if (field === undefined) return { ...actual, fault: undefined }
  const paced = policy?.pace === undefined ? '' : ' and a pace function'
  const limits = policy === undefined ? '' : ` with the policy ${JSON.stringify(policy)}${paced}`
  const call = `step() on ${before.id}${limits}`
  const fault = describeFault(call, input, differOnlyInSends(expected, actual))
  return { ...actual, fault: { ...fault, field } }
}

/** Checks `step` with the default policy, and with others if they can make a difference. */
export const checkStep = (
  constants: Constants,
  before: Server,
  input: StepInput,
): CoreFault | undefined => {
  const { labels, fault } = checkedStep(constants, before, input)
  if (fault !== undefined || !labels.some(dependsOnPolicy)) return fault
  return firstFault(OTHER_POLICIES, (policy) => checkedStep(constants, before, input, policy).fault)
}
