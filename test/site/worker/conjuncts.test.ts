import test from 'ava'
import { conjuncts } from '../../../docs/site/worker/conjuncts.ts'
import { initialServer } from '../../../src/raft/Disk.ts'
import { constantsOf } from '../../../src/raft/Server.ts'

const constants = constantsOf(['s1', 's2', 's3'])

/** A cluster in its initial state. */
const cluster = {
  servers: Object.fromEntries(constants.servers.map((id) => [id, initialServer(constants, id)])),
  network: [],
}

test('BecomeLeader on a follower fails the role conjunct and the quorum conjunct', async (t) => {
  const tried = await conjuncts({ constants, cluster, action: { action: 'BecomeLeader', i: 's1' } })
  const failed = tried.filter(({ holds }) => !holds)
  t.deepEqual(
    failed.map(({ text }) => text),
    ['role[i] = "Candidate"', 'IsQuorum(votesGranted[i], ConfigurationOf(i))'],
  )
  t.deepEqual(failed[0]?.values[0], { text: 'role[i]', shown: '"Follower"' })
})

test('Timeout is enabled on a follower, and ClientRequest fails only on the role for any command', async (t) => {
  const timeout = await conjuncts({ constants, cluster, action: { action: 'Timeout', i: 's1' } })
  t.true(timeout.length > 3 && timeout.every(({ holds }) => holds))
  const action = { action: 'ClientRequest', i: 's1', v: 'anything' } as const
  const request = await conjuncts({ constants, cluster, action })
  t.deepEqual(
    request.flatMap(({ because }) => because).map(({ text }) => text),
    ['role[i] = "Leader"'],
  )
})
