import test from 'ava'
import type { EtcdEvent } from '../../../src/trace/etcd/Event.ts'
import { correctedLines } from '../../../src/trace/etcd/Rejections.ts'
import { applies, bootstrapped, event, leader, message, traceOf } from './Events.ts'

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

/** Returns the events of server 2 as those of server 1 in the next term. */
const ofNextLeader = (events: readonly EtcdEvent[]): readonly EtcdEvent[] =>
  events.map(({ state, msg, ...rest }) => ({
    ...rest,
    nid: '1',
    state: { ...state, term: 2, vote: '1' },
    ...(msg && { msg: { ...msg, from: '1', to: '1' } }),
  }))

/** Returns the corrected lines of server 2, given its events and those in the file of server 1. */
const linesWith = (own: readonly EtcdEvent[], others: readonly EtcdEvent[]) => {
  const trace = traceOf(...bootstrapped, ...own)
  const other = traceOf(...bootstrapped.map((it) => ({ ...it, nid: '1' })), ...ofNextLeader(others))
  const corrected = correctedLines([trace.changes, other.changes])
  return trace.lines.map(({ line }) => corrected.get(line) ?? line)
}

/** Returns the actions of the lines that append an entry. */
const appendsWith = (own: readonly EtcdEvent[], others: readonly EtcdEvent[]) =>
  linesWith(own, others).flatMap(({ actions = [] }) =>
    actions.filter((name) =>
      ['ClientRequest', 'RemoveServer', 'ChangeConfiguration'].includes(name),
    ),
  )

const appendsIn = (...events: readonly EtcdEvent[]) => appendsWith(events, [])

const campaign = (commit: number, voters = VOTERS): EtcdEvent =>
  event('BecomeCandidate', { ...at(commit, commit), role: 'StateCandidate', conf: [voters, []] })

test('a change that is applied stays a change', (t) => {
  const applied = [...REMOVAL, applies(VOTERS, ['1', '2'], at(2, 2))]
  t.deepEqual(appendsIn(...applied), ['RemoveServer'])
  t.deepEqual(appendsWith(applied, [campaign(1), campaign(2, ['1', '2']), campaign(3)]), [
    'RemoveServer',
  ])
})

test('a change becomes a command once its leader passes it without effect', (t) => {
  const zeroed = [applies(VOTERS, VOTERS, at(2, 2)), event('Ready', at(2, 2))]
  for (const evidence of [zeroed, [campaign(2)]])
    t.deepEqual(appendsIn(...REMOVAL, event('Ready', at(2, 2)), ...evidence), ['ClientRequest'])
})

test('only the last attempt of a retried change is a change', (t) => {
  const retry = [proposal(2, 2), appended(3, 2), applies(VOTERS, ['1', '2'], at(3, 3))]
  t.deepEqual(appendsIn(...REMOVAL, ...retry), ['ClientRequest', 'RemoveServer'])
})

test("another leader's file shows that a change was skipped and retried", (t) => {
  const retry = [proposal(2, 2), appended(3, 2)]
  const applied = applies(VOTERS, ['1', '2'], { log: 3, state: { term: 2, vote: '1', commit: 3 } })
  t.deepEqual(appendsWith([...REMOVAL, applied], retry), ['ClientRequest'])
  // The proposer need not learn of the commit.
  t.deepEqual(appendsWith(REMOVAL, retry), ['ClientRequest'])
})

test('a snapshot that covers a change shows whether it was rejected', (t) => {
  const restore = (voters: string[]) => [
    event('ReceiveAppendEntriesRequest', { msg: message('MsgSnap', '3', '1', { entries: 2 }) }),
    applies([], voters, at(2, 2)),
  ]
  t.deepEqual(appendsWith(REMOVAL, restore(VOTERS)), ['ClientRequest'])
  t.deepEqual(appendsWith(REMOVAL, restore(['1', '2'])), ['RemoveServer'])
})

test('a change that is proposed before the previous one is committed stays a change', (t) => {
  const early = [proposal(2, 1, '1'), appended(3, 1)]
  const applied = applies(VOTERS, ['1', '2'], at(3, 3))
  t.deepEqual(appendsIn(...REMOVAL, ...early, applied), ['RemoveServer', 'RemoveServer'])
  // That holds even if both are overwritten, and if the next leader proposes the second one.
  t.deepEqual(appendsWith([...REMOVAL, ...early], [campaign(3)]), ['RemoveServer', 'RemoveServer'])
  const elected = event('BecomeLeader', at(2, 1))
  t.deepEqual(appendsWith(REMOVAL, [elected, event('Ready', at(2, 1)), ...early, campaign(3)]), [
    'RemoveServer',
  ])
})

test('a change stays a change if no server shows its effect', (t) => {
  t.deepEqual(appendsIn(...REMOVAL, event('Ready', at(2, 2))), ['RemoveServer'])
})

test("a change of one server is joint if another server's file shows a joint configuration", (t) => {
  const joint = event('Ready', { ...at(2, 2), conf: [['1', '2'], VOTERS] })
  t.like(linesWith(REMOVAL, [joint]), [
    { actions: ['ChangeConfiguration'], args: { newVoters: ['1', '2'] } },
  ])
})

test('a joint change is partly rejected only if each server has its old or its new role', (t) => {
  const changes = [
    { nid: '4', action: 'AddNewServer' },
    { nid: '3', action: 'RemoveServer' },
  ]
  const rejectionsWith = (voters: string[]) =>
    linesWith(
      [event('ChangeConf', { ...at(1, 1), prop: { cc: { changes } } }), appended(2, 1)],
      [{ ...campaign(2), conf: [voters, VOTERS] }],
    ).flatMap(({ rejectedChanges = [] }) => rejectedChanges)
  t.deepEqual(rejectionsWith(['1', '2', '3', '4']), [{ index: 2, term: 1, partly: true }])
  t.deepEqual(rejectionsWith(['1', '2', '4']), [])
  t.deepEqual(rejectionsWith(['1', '3', '4']), [])
})

test('a dropped proposal appends nothing, whatever follows it', (t) => {
  const command = [event('Replicate', at(1, 1)), appended(2, 1)]
  t.deepEqual(appendsIn(proposal(1, 1), ...command), ['ClientRequest'])
  t.deepEqual(appendsIn(proposal(1, 1), event('BecomeLeader', at(1, 1)), ...command), [])
})
