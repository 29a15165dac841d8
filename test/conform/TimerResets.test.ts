import test from 'ava'
import { checkTimerResets } from '../../src/conform/TimerResets.ts'
import { resetElectionTimer } from '../../src/raft/Effect.ts'
import { aFollower, aLeader, appendRequest, fromPlain, leaderRole } from '../raft/Fixtures.ts'

test('only a request from the current leader may reset the election timer, and it must', (t) => {
  const server = fromPlain(aFollower({ currentTerm: 2 }))
  const check = (term: number, resets: boolean) =>
    checkTimerResets({ action: 'HandleAppendEntriesRequest', m: appendRequest({ term }) }, server, {
      server,
      effects: resets ? [resetElectionTimer] : [],
    })
  t.is(check(2, true), undefined)
  t.is(check(1, false), undefined)
  t.is(check(2, false), 'the rule emits no ResetElectionTimer effect, expected one')
  t.is(check(1, true), 'the rule emits a ResetElectionTimer effect, expected none')
})

test('a read round that can give a lease must reset the lease timer', (t) => {
  const role = leaderRole({ nextIndex: {}, matchIndex: {}, leaseWindow: 'Open' })
  const server = fromPlain({ ...aLeader({}, {}), role })
  t.is(
    checkTimerResets({ action: 'BeginReadRound', i: server.id }, server, { server, effects: [] }),
    'the rule emits no ResetLeaseTimer effect, expected one',
  )
})
