import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { map, none } from 'fp-ts/lib/Option.js'
import { conform, type ConformResult } from '../../src/conform/conform.ts'
import { memoSpecRunner } from '../../src/conform/memoSpecRunner.ts'
import { directSpecRunner } from '../../src/conform/directSpecRunner.ts'
import { failuresOf, neverOccurring } from '../../src/conform/Verdict.ts'
import { send } from '../../src/raft/Effect.ts'
import { ClientRequest } from '../../src/raft/LogReplication.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { HandleRequestVoteRequest, RequestVote, Timeout } from '../../src/raft/LeaderElection.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { type Rule, type Step, taken } from '../../src/raft/Rule.ts'
import { ofPeer } from '../../src/raft/Server.ts'
import { explore } from '../../src/tla/Tla.ts'
import { type Edit, loadModel } from '../spec/loadModel.ts'
import { smallModel } from '../spec/smallModel.ts'
import { slowTest } from '../Sweep.ts'

const compared = async ({
  config = smallModel(),
  edit,
  replaced = {},
}: {
  readonly config?: string
  readonly edit?: Edit
  readonly replaced?: Rules
} = {}): Promise<ConformResult> => {
  const { machine, leavesOut } = await loadModel(config, edit)
  const model = { name: 'small', spec: directSpecRunner(machine), leavesOut }
  const result = conform(model, { rules: replaced })
  if (isLeft(result)) throw new Error(result.left)
  return result.right
}

/**
 * Returns an edit that replaces a passage in a TLA+ module. The edit throws if the passage is
 * absent.
 */
const replacing =
  (module: string, passage: string, replacement: string): Edit =>
  (name, text) => {
    if (name !== module) return text
    if (!text.includes(passage)) throw new Error(`${module} does not contain ${passage}`)
    return text.replace(passage, replacement)
  }

test('the specification and the core agree on a small model that covers every allowed action', async (t) => {
  const result = await compared()
  t.is(result.difference, undefined)
  t.deepEqual(
    result.actions.filter(({ occurred, possible }) => possible && occurred === 0),
    [],
  )
  t.true(result.transitions.rules > 1000)
  t.true(result.disabled > result.transitions.rules)
})

test('the generated count includes Init and all rule and network transitions', async (t) => {
  const { generated, transitions, actions } = await compared()
  t.is(generated, 1 + transitions.rules + transitions.network)
  t.is(
    transitions.network,
    actions.reduce((sum, { kind, occurred }) => (kind === 'network' ? sum + occurred : sum), 0),
  )
})

test('rule results are memoized by server state and arguments', async (t) => {
  const { applications, transitions, disabled } = await compared()
  t.true(applications < transitions.rules + disabled)
  t.true(applications > 0)
})

test('detects a rule that produces the wrong next state and reports the differing field', async (t) => {
  const { difference } = await compared({
    replaced: { Timeout: (c, s, a) => Timeout(c, { ...s, currentTerm: s.currentTerm + 1 }, a) },
  })
  t.deepEqual(difference?.action, { action: 'Timeout', i: 's1' })
  t.is(difference?.steps.length, 0)
  t.regex(difference?.what ?? '', /reach different states/)
  t.deepEqual(difference?.field, { path: 'currentTerm[s1]', spec: '1', core: '2' })
})

test('a mismatch comes with a shortest counterexample that names each action', async (t) => {
  const found = await compared({ replaced: { ClientRequest: () => none } })
  t.deepEqual(
    found.difference?.steps.map(({ action }) => action),
    [
      'Timeout',
      'RequestVote',
      'UpdateTerm',
      'HandleRequestVoteRequest',
      'HandleRequestVoteResponse',
      'BecomeLeader',
    ],
  )
  t.is(found.difference?.what, 'the action is enabled in the specification but not in the core')
})

test('detects a rule that is enabled when the action in the specification is not', async (t) => {
  const { difference } = await compared({
    replaced: { RequestVote: (_, s) => taken(s, []) },
  })
  t.is(difference?.what, 'the action is enabled in the core but not in the specification')
  t.deepEqual(difference?.action, { action: 'RequestVote', i: 's1', j: 's1' })
})

test('detects a rule that sends an extra message', async (t) => {
  const { difference } = await compared({
    replaced: {
      UpdateTerm: (c, s, a) =>
        map((step: Step) => ({ ...step, effects: [...step.effects, send(a.m)] }))(
          UpdateTerm(c, s, a),
        ),
    },
  })
  t.is(difference?.action?.action, 'UpdateTerm')
  t.like(difference?.field, { path: 'messages[RequestVoteRequest]', spec: '(absent)' })
})

test('detects a rule that persists twice, even if the disk ends up correct', async (t) => {
  const { difference } = await compared({
    replaced: {
      Timeout: (c, s, a) =>
        map((step: Step) => ({ ...step, effects: [...step.effects, ...step.effects] }))(
          Timeout(c, s, a),
        ),
    },
  })
  t.is(difference?.what, 'the rule emits 2 Persist effects, expected at most 1')
})

test('detects a rule that never starts its asynchronous write', async (t) => {
  const { difference } = await compared({
    config: smallModel().replace('Options = {}', 'Options = {"AsynchronousStorage"}'),
    replaced: {
      ClientRequest: (c, s, a) =>
        map((step: Step) => ({ ...step, effects: [] }))(ClientRequest(c, s, a)),
    },
  })
  t.is(
    difference?.what,
    'the next state is correct, but the Persist effects leave a different state on disk',
  )
})

test('detects an internal action that changes nothing, even if both sides agree', async (t) => {
  // Enable the rule only ten times, so that the test terminates even if the check is broken.
  let times = 0
  const { difference } = await compared({
    edit: replacing(
      'LeaderElection.tla',
      'BecomeLeader(i) ==',
      'BecomeLeader(i) == role[i] = "Follower" /\\ UNCHANGED vars\n\nRightBecomeLeader(i) ==',
    ),
    replaced: {
      BecomeLeader: (_, s) => (s.role._tag === 'Follower' && times++ < 10 ? taken(s, []) : none),
    },
  })
  t.is(
    difference?.what,
    'an internal action leaves the state unchanged, so a server would repeat it forever',
  )
})

test('detects a Restart rule that disagrees with recovery from disk', async (t) => {
  const { difference } = await compared({
    edit: replacing('Restart.tla', 'Restart(i) ==', 'Restart(i) == UNCHANGED vars\nRight(i) =='),
    replaced: { Restart: (_, s) => taken(s, []) },
  })
  t.is(difference?.what, 'recover(disk) and the Restart rule produce different states')
})

test('detects a rule that omits its Persist effect', async (t) => {
  const { difference } = await compared({
    replaced: {
      Timeout: (c, s, a) => map((step: Step) => ({ ...step, effects: [] }))(Timeout(c, s, a)),
    },
  })
  t.deepEqual(difference?.field, { path: 'disk[s1].currentTerm', spec: '1', core: '0' })
})

test('reports a wrong state before the wrong disk that it causes', async (t) => {
  const withoutVote = map((step: Step) => ({ ...step, server: { ...step.server, votedFor: null } }))
  const { difference } = await compared({
    replaced: { Timeout: (c, s, a) => withoutVote(Timeout(c, s, a)) },
  })
  t.deepEqual(difference?.field, { path: 'votedFor[s1]', spec: '"s1"', core: 'Nil' })
})

test('names the field in which a sent message differs', async (t) => {
  const { difference } = await compared({
    replaced: {
      RequestVote: (c, s, a) =>
        map((step: Step) => ({ ...step, server: s }))(RequestVote(c, { ...s, currentTerm: 7 }, a)),
    },
  })
  t.deepEqual(difference?.field, {
    path: 'messages[RequestVoteRequest].term',
    spec: '1',
    core: '7',
  })
})

test('names the function of the core that throws an error', async (t) => {
  const { difference } = await compared({
    replaced: { Timeout: (_, s) => taken({ ...s, currentTerm: ofPeer({}, 's2') }, []) },
  })
  t.deepEqual(difference?.thrownIn, { module: 'Server', name: 'ofPeer' })
})

test('detects a rule that sends before it persists', async (t) => {
  const { difference } = await compared({
    replaced: {
      HandleRequestVoteRequest: (c, s, a) =>
        map((step: Step) => ({ ...step, effects: step.effects.toReversed() }))(
          HandleRequestVoteRequest(c, s, a),
        ),
    },
  })
  t.is(difference?.what, 'the rule sends a message before it persists its state')
})

test('detects a rule that mutates its input state', async (t) => {
  const { difference } = await compared({
    replaced: {
      Timeout: (c, s, a) => {
        Object.assign(s, { commitIndex: 0 })
        return Timeout(c, s, a)
      },
    },
  })
  t.regex(difference?.what ?? '', /the core threw an error: .*read only/)
})

test('detects a server field that the specification does not model', async (t) => {
  const { difference } = await compared({
    replaced: {
      Timeout: (c, s, a) =>
        map((step: Step) => ({ ...step, server: { ...step.server, hidden: 1 } }))(Timeout(c, s, a)),
    },
  })
  t.regex(difference?.what ?? '', /server has a field that the specification does not model/)
})

test('detects a message field that the specification does not model', async (t) => {
  const { difference } = await compared({
    replaced: {
      RequestVote: (c, s, a) =>
        map((step: Step) => ({
          ...step,
          effects: step.effects.map((effect) =>
            effect._tag === 'Send' ? send(Object.assign({ hidden: 1 }, effect.message)) : effect,
          ),
        }))(RequestVote(c, s, a)),
    },
  })
  t.regex(difference?.what ?? '', /message has a field that the specification does not model/)
})

test('detects a missing conjunct in the specification', async (t) => {
  const { difference } = await compared({
    edit: replacing('LeaderElection.tla', '/\\ votedFor[i] \\in {Nil, m.source}', '/\\ TRUE'),
  })
  t.is(difference?.action?.action, 'HandleRequestVoteRequest')
})

test('detects an action instance with two successors in the specification', async (t) => {
  const { difference } = await compared({
    edit: replacing(
      'Commitment.tla',
      "lastApplied' = [lastApplied EXCEPT ![i] = index]",
      "\\E n \\in {0, 1} : lastApplied' = [lastApplied EXCEPT ![i] = @ + n]",
    ),
  })
  t.is(
    difference?.what,
    'the action has 2 successor states in the specification, expected at most 1',
  )
})

test('reports an action that fails to evaluate in the specification', async (t) => {
  const { difference } = await compared({
    edit: replacing('Commitment.tla', 'lastApplied[i] < commitIndex[i]', 'log[i][1].term > 0'),
  })
  t.regex(difference?.what ?? '', /^the specification cannot be evaluated: /)
})

test('detects an Init that differs from the initial state of the core', async (t) => {
  const { difference } = await compared({
    edit: replacing(
      'RaftState.tla',
      'currentTerm        = [i \\in Server |-> 0]',
      'currentTerm        = [i \\in Server |-> 1]',
    ),
  })
  t.regex(difference?.what ?? '', /^Init does not match/)
})

test('the search skips an excluded action, but step can still take it', async (t) => {
  const config = smallModel(undefined, 'AppendEntries <- Never3')
  const result = await compared({ config })
  t.is(result.difference, undefined)
  t.is(result.actions.find(({ action }) => action === 'AppendEntries')?.occurred, 0)
  t.true(result.steps.labels > 0)
})

test('reports a comparison as vacuous if an action neither occurs nor is excluded', async (t) => {
  const result = await compared({
    config: smallModel('MaxTerm = 1 MaxLog = 0 MaxMessages = 1 MaxCopies = 1'),
  })
  const expected = { ...result, leavesOut: [] }
  t.true(
    failuresOf(result, expected).includes(
      'vacuous: ApplyEntry never occurs, but the model does not exclude it',
    ),
  )
  t.true(neverOccurring([result]).includes('ApplyEntry'))
})

test('reports state counts that differ from the expected counts', async (t) => {
  const result = await compared()
  t.deepEqual(failuresOf(result, { ...result, leavesOut: [] }), [])
  t.deepEqual(failuresOf(result, { ...result, distinct: 7, leavesOut: [] }), [
    `distinct: ${String(result.distinct)}, expected 7`,
  ])
})

test('reports an excluded action that occurs anyway', async (t) => {
  const result = await compared()
  t.deepEqual(failuresOf(result, { ...result, leavesOut: ['Restart'] }), [
    'Restart occurs, but the model excludes it',
  ])
})

test('rejects a model without the constant MaxLog', async (t) => {
  const { machine, leavesOut } = await loadModel(smallModel())
  const spec = directSpecRunner({
    ...machine,
    specification: {
      ...machine.specification,
      constants: machine.specification.constants.filter(({ name }) => name !== 'MaxLog'),
    },
  })
  const result = conform({ name: 'small', spec, leavesOut })
  t.true(isLeft(result) && /MaxLog/.test(result.left))
})

slowTest('conform counts the same states as explore, with and without memoization', async (t) => {
  const { machine, leavesOut } = await loadModel(smallModel())
  const explored = explore(machine)
  if (isLeft(explored)) throw new Error(explored.left.message)
  const { generated, distinct, depth } = explored.right.outcome
  const plain = conform({ name: 'small', spec: directSpecRunner(machine), leavesOut })
  const memo = conform({ name: 'small', spec: memoSpecRunner(machine), leavesOut })
  t.deepEqual(memo, plain)
  t.like(memo, { right: { generated, distinct, depth, complete: true } })
})

const defining = (definition: string): Edit =>
  replacing('MCRaft.tla', '\nBounded ==', `\n${definition}\n\nBounded ==`)

test('reports the step that violates an invariant of the model', async (t) => {
  const { difference } = await compared({
    config: `${smallModel()}\nINVARIANT NoLeader`,
    edit: defining('NoLeader == \\A i \\in Server : role[i] # "Leader"'),
  })
  t.is(difference?.what, 'the step violates NoLeader')
  t.deepEqual(difference?.action, { action: 'BecomeLeader', i: 's1' })
  t.is(difference?.steps.length, 5)
})

test('reports the step that violates an action property of the model', async (t) => {
  const { difference } = await compared({
    config: `${smallModel()}\nPROPERTY Silent`,
    edit: defining("Silent == [][messages' = messages]_vars"),
  })
  t.is(difference?.what, 'the step violates Silent')
  t.is(difference?.steps.length, 1)
})

test('reaching maxStates leaves the result incomplete', async (t) => {
  const { machine, leavesOut } = await loadModel(smallModel())
  const model = { name: 'small', spec: directSpecRunner(machine), leavesOut }
  const result = conform(model, { maxStates: 20 })
  t.like(result, { right: { complete: false } })
})

/**
 * Returns a rule that behaves like `rule` on the first call with given inputs, and like `faulty` on
 * later calls. The state-space search runs each rule once per input, so only the subsequent check
 * of `step` sees the fault.
 */
const faultyOnRepeat = <A>(rule: Rule<A>, faulty: Rule<A>): Rule<A> => {
  const seen = new Set<string>()
  return (constants, server, argument) => {
    const key = JSON.stringify([server, argument])
    if (seen.has(key)) return faulty(constants, server, argument)
    seen.add(key)
    return rule(constants, server, argument)
  }
}

test('detects that step reaches a different state than the actions it reports', async (t) => {
  const { difference } = await compared({
    replaced: {
      Timeout: faultyOnRepeat(Timeout, (c, s, a) =>
        Timeout(c, { ...s, currentTerm: s.currentTerm + 1 }, a),
      ),
    },
  })
  t.is(
    difference?.what,
    'the actions that step() reports lead to a different state in the specification',
  )
  t.is(difference?.step?.event, '{"_tag":"ElectionTimeout"}')
})

test('reports an exception thrown by step', async (t) => {
  const { difference } = await compared({
    replaced: {
      Timeout: faultyOnRepeat(Timeout, () => {
        throw new Error('out of order')
      }),
    },
  })
  t.is(difference?.what, 'the core threw an error: out of order')
})

test('detects that step takes an action that is not enabled in the specification', async (t) => {
  const { difference } = await compared({
    replaced: { ClientRequest: faultyOnRepeat(ClientRequest, (_, s) => taken(s, [])) },
  })
  t.is(difference?.what, 'step() reports an action that is not enabled in the specification')
  t.is(difference?.action?.action, 'ClientRequest')
})

test('detects that step omits a Persist effect', async (t) => {
  const { difference } = await compared({
    replaced: {
      Timeout: faultyOnRepeat(Timeout, (c, s, a) =>
        map((step: Step) => ({ ...step, effects: [] }))(Timeout(c, s, a)),
      ),
    },
  })
  t.like(difference, {
    step: { event: '{"_tag":"ElectionTimeout"}' },
    field: { path: 'disk[s1].currentTerm' },
  })
})
