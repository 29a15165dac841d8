import test from 'ava'
import type { EtcdEvent } from '../../../src/trace/etcd/Event.ts'
import { applies, event, leader, linesOf, message, restart } from './Events.ts'

const VOTERS = ['1', '2', '3']

/** Returns the fields of an event of leader 2. */
const at = (log: number, commit: number) => ({ ...leader, log, state: { ...leader.state, commit } })

const proposal = (log: number, commit: number, nid = '3'): EtcdEvent =>
  event('ChangeConf', {
    ...at(log, commit),
    prop: { cc: { changes: [{ nid, action: 'RemoveServer' }] } },
  })

const appended = (log: number, commit: number): EtcdEvent =>
  event('SendAppendEntriesResponse', {
    ...at(log, commit),
    msg: message('MsgAppResp', '2', '2', { index: log }),
  })

/** Appends the removal of server 3 at index 2. */
const REMOVAL = [proposal(1, 1), appended(2, 1)]

/** Returns the actions of the lines that append an entry. An entry of unknown kind has the action "?". */
const appendsIn = (...events: readonly EtcdEvent[]) =>
  linesOf(...events).flatMap(({ actions, state }) =>
    state?.logTail !== undefined && actions === undefined
      ? [state.logTail.entries[0]?.configuration === undefined ? '?' : 'change']
      : (actions ?? []).filter((name) => name === 'ClientRequest' || name === 'RemoveServer'),
  )

test('a change that is applied stays a change', (t) => {
  t.deepEqual(appendsIn(...REMOVAL, applies(VOTERS, ['1', '2'], at(2, 2))), ['RemoveServer'])
})

test('a change becomes a command once its leader passes it without effect', (t) => {
  const campaign = event('BecomeCandidate', { ...at(2, 2), role: 'StateCandidate' })
  const zeroed = applies(VOTERS, VOTERS, at(2, 2))
  for (const evidence of [[zeroed], [campaign], [...restart(at(2, 2)), zeroed]])
    t.deepEqual(appendsIn(...REMOVAL, event('Ready', at(2, 2)), ...evidence), ['ClientRequest'])
})

test('only the last attempt of a retried change is a change', (t) => {
  const retry = [proposal(2, 2), appended(3, 2), applies(VOTERS, ['1', '2'], at(3, 3))]
  t.deepEqual(appendsIn(...REMOVAL, ...retry), ['ClientRequest', 'RemoveServer'])
})

test('a change that is proposed before the previous one is committed stays a change', (t) => {
  const early = [proposal(2, 1, '1'), appended(3, 1), applies(VOTERS, ['1', '2'], at(3, 3))]
  t.deepEqual(appendsIn(...REMOVAL, ...early), ['RemoveServer', 'RemoveServer'])
})

test("an entry's kind is open if only another server's file can show its effect", (t) => {
  t.deepEqual(appendsIn(...REMOVAL), ['change'])
  t.deepEqual(appendsIn(...REMOVAL, event('Ready', at(2, 2))), ['?'])
})

test('a dropped proposal appends nothing, whatever follows it', (t) => {
  const command = [event('Replicate', at(1, 1)), appended(2, 1)]
  t.deepEqual(appendsIn(proposal(1, 1), ...command), ['ClientRequest'])
  t.deepEqual(appendsIn(proposal(1, 1), event('BecomeLeader', at(1, 1)), ...command), [])
})
