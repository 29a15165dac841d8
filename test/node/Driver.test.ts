/** The bounds on the driver's inbox, and on stored data that is no longer part of the log. */
import test, { type ExecutionContext } from 'ava'
import * as io from 'io-ts'
import { type StableStorage, startNode } from '../../src/node/Node.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { toEntries } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import { appendRequest, voteRequest } from '../raft/Fixtures.ts'
import { eventually, ignoreWarning, memoryNetwork, memoryStorage } from './Helpers.ts'

const MIB = 1024 * 1024
const identity = { cluster: 'c', id: 's1', initialVoters: ['s1', 's2'] }
const value = JSON.stringify('x'.repeat(MIB))
const largeRequest = (term: number) => appendRequest({ term, entries: [{ term, value }] })

const startFollower = async (t: ExecutionContext, storage: StableStorage) => {
  const { transport, receive } = memoryNetwork()
  const node = await startNode<string, string, null>({
    id: 's1',
    machine: {
      codecs: { state: io.string, command: io.string, response: io.null },
      initial: '',
      chunks: { split: (state) => [state], merge: (parts) => parts.join('') },
      apply: (state) => ({ state, response: null }),
    },
    storage,
    transport: transport('s1'),
    electionTimeoutMs: 3_600_000,
    trace: '',
    warn: ignoreWarning,
  })
  t.teardown(node.stop)
  const reaches = (term: number) => eventually(async () => (await node.status()).term >= term)
  return { node, receive, reaches }
}

const chunk = (term: number): Message => ({
  type: 'InstallSnapshotRequest',
  source: 's2',
  dest: 's1',
  term,
  lastIncludedIndex: 1,
  lastIncludedTerm: 1,
  configuration: stable(identity.initialVoters),
  offset: 5,
  data: [{ state: '' }],
  done: false,
})

for (const [kind, messageIn, limit] of [
  ['requests of 1 MiB', largeRequest, 17],
  ['snapshot chunks', chunk, 2],
] as const)
  test(`the inbox holds ${limit} ${kind}, and accepts more once they are handled`, async (t) => {
    const { node, receive, reaches } = await startFollower(t, memoryStorage(identity))
    for (let term = 1; term <= 20; term++) t.is(receive(messageIn(term)), undefined)
    await node.read() // The driver handles a request after the waiting messages.
    t.like(await node.status(), { term: limit })
    receive(messageIn(21))
    await reaches(21)
  })

for (const [starts, termsPerStart] of [
  [1, 24],
  [3, 8],
] as const)
  test(`overwritten entries leave the storage of a server that runs for ${termsPerStart} terms at a time`, async (t) => {
    const stored: unknown[] = []
    let term = 0
    for (let start = 0; start < starts; start++) {
      const { node, receive, reaches } = await startFollower(t, memoryStorage(identity, stored))
      for (let k = 0; k < termsPerStart; k++) {
        receive(largeRequest(++term))
        await reaches(term)
      }
      await node.stop()
    }
    t.true(JSON.stringify(stored).length < 18 * MIB)
    const { node } = await startFollower(t, memoryStorage(identity, stored))
    t.deepEqual(toEntries((await node.status()).server.log), [{ term, value }])
  })

test('old terms leave the storage, and the vote and the log stay', async (t) => {
  const log = { keep: 0, append: [{ term: 1, value: '"x"' }] }
  const terms = Array.from({ length: 131_071 }, (_, k) => ({ currentTerm: k + 1 }))
  const stored: unknown[] = [...terms, { log }]
  const { node, receive } = await startFollower(t, memoryStorage(identity, stored))
  receive(voteRequest({ term: 131_072, lastLogIndex: 1, lastLogTerm: 1 }))
  await node.read()
  await node.read() // The rewrite precedes the driver's next round of inputs.
  t.is(stored.length, 2)
  t.deepEqual(stored, [{ currentTerm: 131_072, votedFor: 's2' }, { log }])
})
