import test from 'ava'
import { right } from 'fp-ts/lib/Either.js'
import { itfOfRun, runOfItf } from '../../../src/conform/generate/RunItf.ts'
import type { JsonRun, JsonRunState } from '../../../src/conform/generate/SpecRun.ts'

const follower = {
  currentTerm: 0,
  votedFor: null,
  log: [
    { term: 1, value: 'x' },
    { term: 1, configuration: { voters: ['s1'], newVoters: ['s1', 's2'], learners: [] } },
  ],
  role: 'Follower',
  commitIndex: 0,
  lastApplied: 0,
  heardFromLeader: false,
  votesGranted: [],
  leadershipTransfer: false,
  nextIndex: { s2: 1 },
  matchIndex: { s2: 0 },
  snapshotOffset: { s2: 0 },
  roundEnd: { s2: 0 },
  transferTarget: null,
  readRound: 0,
  readIndex: 0,
  readAcks: [],
  leaseWindow: 'Closed',
}
const request = { type: 'RequestVoteRequest', source: 's1', dest: 's2', term: 1 }
const initial: JsonRunState = { servers: { s1: follower }, messages: [] }
const candidate: JsonRunState = {
  servers: { s1: { ...follower, currentTerm: 1, votedFor: 's1', votesGranted: ['s1'] } },
  messages: [{ message: request, copies: 2 }],
}
const run: JsonRun = {
  options: ['LeaderNoOp'],
  initial,
  steps: [
    { action: 'Timeout', args: { i: 's1' }, state: candidate },
    { action: 'DropMessage', args: { m: request }, state: initial },
  ],
}

test('a run survives a round trip through the Informal Trace Format', (t) => {
  t.deepEqual(runOfItf(itfOfRun(run), ['LeaderNoOp']), right(run))
})

test('server lists in configurations and in newVoters arguments are written as ITF sets', (t) => {
  const change = { action: 'ChangeConfiguration', args: { i: 's1', newVoters: ['s2'] } }
  const { states } = itfOfRun({ ...run, steps: [{ ...change, state: candidate }] })
  t.deepEqual(states[1]?.picks, { i: 's1', newVoters: { _tag: 'Set', items: ['s2'] } })
  const configuration = {
    _tag: 'Record',
    fields: {
      voters: { _tag: 'Set', items: ['s1'] },
      newVoters: { _tag: 'Set', items: ['s1', 's2'] },
      learners: { _tag: 'Set', items: [] },
    },
  }
  const value = { _tag: 'Record', fields: { term: 1n, value: 'x' } }
  const changed = { _tag: 'Record', fields: { term: 1n, configuration } }
  const log: unknown = states[0]?.variables['log']
  t.deepEqual(log, {
    _tag: 'Map',
    pairs: [['s1', { _tag: 'Sequence', items: [value, changed] }]],
  })
})

test('reads an ITF tuple as a sequence and an unserializable value as its text', (t) => {
  const trace = itfOfRun(run)
  const [state] = trace.states
  if (state === undefined) throw new Error('no state')
  const log = { _tag: 'Map', pairs: [['s1', { _tag: 'Tuple', items: [true] }]] } as const
  const role = { _tag: 'Map', pairs: [['s1', { _tag: 'Unserializable', text: 'Nat' }]] } as const
  const variables = { ...state.variables, log, role }
  const read = runOfItf({ ...trace, states: [{ ...state, variables }] }, [])
  t.like(read, { right: { initial: { servers: { s1: { log: [true], role: 'Nat' } } } } })
})

test('rejects an ITF trace without the Raft variables and lists the missing ones', (t) => {
  t.like(runOfItf({ ...itfOfRun(run), vars: ['messages', 'log', 'role'] }, []), {
    left: 'the trace is missing currentTerm, votedFor, commitIndex, lastApplied, heardFromLeader, votesGranted, leadershipTransfer, nextIndex, matchIndex, snapshotOffset, roundEnd, transferTarget, readRound, readIndex, readAcks, leaseWindow, expected all variables of spec/Raft.tla',
  })
})

test('rejects an ITF trace with no states', (t) => {
  t.like(runOfItf({ ...itfOfRun(run), states: [] }, []), {
    left: 'the trace has no states, expected at least the initial state',
  })
})

test('rejects an ITF state with no action name and reports its index', (t) => {
  const trace = itfOfRun(run)
  const states = trace.states.map((state, k) => (k === 2 ? { ...state, action: null } : state))
  t.like(runOfItf({ ...trace, states }, []), {
    left: 'states[2] has no action name, expected it in #meta.action or mbt::actionTaken',
  })
})
