import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { proposeWithRetry } from '../../examples/proposeWithRetry.ts'
import { type NodeResult, type SessionPosition, startNode } from '../../src/node/Node.ts'
import { counter } from '../raft/counter.ts'
import { ignoreWarning, memoryNetwork, memoryStorage, onLeader } from './Helpers.ts'

test("the tutorial's retry loop executes a command once if the leader stops before it responds", async (t) => {
  const [initialVoters, network] = [['s1', 's2', 's3'], memoryNetwork()]
  const nodes = await Promise.all(
    initialVoters.map((id) =>
      startNode({
        id,
        machine: counter,
        storage: memoryStorage({ cluster: 'c', id, initialVoters }),
        transport: network.transport(id),
        electionTimeoutMs: 100,
        warn: ignoreWarning,
      }),
    ),
  )
  for (const node of nodes) t.teardown(node.stop)
  let responses = 0
  const servers = nodes.map((node) => ({
    propose: async (amount: number, session?: SessionPosition): NodeResult<number> => {
      const result = await node.propose(amount, session)
      if (E.isLeft(result) || ++responses > 1) return result
      await node.stop()
      return E.left({ _tag: 'OutcomeUnknown', leader: null })
    },
  }))
  const clientId = await onLeader(nodes, (node) => node.openSession())
  const add = (sequenceNum: number, signal = new AbortController().signal) =>
    proposeWithRetry(servers, 5, { clientId, sequenceNum }, signal)
  t.deepEqual([await add(1), responses], [E.right(5), 2])
  t.deepEqual(await add(2), E.right(10))
  t.deepEqual(await add(1), E.left({ _tag: 'Superseded' }))
  await Promise.all(nodes.map((node) => node.stop()))
  t.like(await add(3, AbortSignal.timeout(1)), { left: { _tag: 'OutcomeUnknown' } })
})
