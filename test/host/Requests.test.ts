import test from 'ava'
import type { HostRequest } from '../../src/host/Requests.ts'
import { changeTo, put, read, transferTo, withLeader } from './Fixtures.ts'

const REQUESTS: readonly HostRequest[] = [
  { _tag: 'RegisterClient' },
  { _tag: 'SessionRequest', clientId: 2, sequenceNum: 1, value: 'x' },
  put('y'),
  read,
  changeTo(['s1', 's2']),
  transferTo('s2'),
]

/** Submits each kind of request, with the given fields added to the request and to a tick. */
const runWith = (fields: object) => {
  const cluster = withLeader([
    'LeaderNoOp',
    'ClientSessions',
    'ReadIndex',
    'JointConsensus',
    'LeadershipTransfer',
  ])
  for (const request of REQUESTS) {
    cluster.submit('s1', { [request._tag]: { ...fields, ...request } })
    cluster.input('s1', { ...fields, _tag: 'Tick' })
    cluster.runUntil(cluster.nowMs() + 100)
  }
  return {
    results: [...cluster.results.values()],
    history: cluster.history,
    s1: cluster.server('s1'),
  }
}

test('the fields of other requests and events have no effect on a request', (t) => {
  const expected = runWith({})
  t.is(expected.results.filter(({ _tag }) => _tag === 'Right').length, REQUESTS.length)
  const ofEvents = { server: 's3', newVoters: [], events: [], message: null }
  for (const fields of [...REQUESTS, ofEvents]) t.deepEqual(runWith(fields), expected)
})
